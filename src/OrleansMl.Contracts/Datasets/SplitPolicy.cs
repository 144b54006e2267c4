namespace OrleansMl.Contracts.Datasets;

/// <summary>How to assign rows to the train, validation and test splits.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SplitPolicy")]
public sealed record SplitPolicy
{
    /// <summary>The method.</summary>
    [Id(0)]
    public SplitKind Kind { get; init; }

    /// <summary>Seed of the hash or sequence.</summary>
    [Id(1)]
    public long Seed { get; init; } = 42;

    /// <summary>The fraction of rows used for validation (excluding rows that the source marks as test rows), from 0 to less than 1.</summary>
    [Id(2)]
    public double Validation { get; init; } = 0.1;

    /// <summary>The fraction of rows used for testing, from 0 to less than 1; ignored if the source specifies its test rows.</summary>
    [Id(3)]
    public double Test { get; init; } = 0.1;

    /// <summary>The column to stratify by: its values keep their proportions in every split.</summary>
    [Id(4)]
    public string? StratifyBy { get; init; }

    /// <summary>For splits specified by the source: the column that names each row's split.</summary>
    [Id(5)]
    public string? Column { get; init; }

    /// <summary>
    /// The column that holds each row's event time. Validation and test rows are later than the training rows, and
    /// rows with equal timestamps are in the same split. Null if the dataset has no time column.
    /// </summary>
    [Id(6)]
    public string? Time { get; init; }

    /// <summary>
    /// The column that identifies each row's entity, such as a customer or a patient. All rows of a group are in the
    /// same split and the same cross-validation fold. Null if the dataset has no group column.
    /// </summary>
    [Id(7)]
    public string? Group { get; init; }

    /// <summary>Where the training split ends, if the dataset is split by time or by group. Set by the importer; a value in a request is ignored.</summary>
    [Id(8)]
    public SplitBoundary? TrainUntil { get; init; }

    /// <summary>Where the validation split ends and the test split begins. Set like <see cref="TrainUntil"/>.</summary>
    [Id(9)]
    public SplitBoundary? ValidationUntil { get; init; }
}
