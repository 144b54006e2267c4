using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>How to assign rows to the train, validation and test splits.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SplitPolicy")]
public sealed record SplitPolicy
{
    /// <summary>The name of a column that an import uses as the <see cref="Key"/>, except for copies of a record, and does not store.</summary>
    public const string TransientKey = "__key";

    /// <summary>The method of assigning rows to splits.</summary>
    [Id(0)]
    public SplitKind Kind { get; init; }

    /// <summary>The seed of the hash function or random sequence that assigns rows to splits.</summary>
    [Id(1)]
    public long Seed { get; init; } = 42;

    /// <summary>
    /// The fraction of rows used for validation, at least 0 and below 1. If the source data comes with its own test set, this is a fraction of the non-test rows.
    /// </summary>
    [Id(2)]
    public double Validation { get; init; } = 0.1;

    /// <summary>
    /// The fraction of rows used for testing, at least 0 and below 1. The test fraction is ignored if the source data specifies its own
    /// test rows.
    /// </summary>
    [Id(3)]
    public double Test { get; init; } = 0.1;

    /// <summary>The column to stratify by: its values keep their proportions in every split.</summary>
    [Id(4)]
    public string? StratifyBy { get; init; }

    /// <summary>The column that names each row's split, if the source data specifies the splits.</summary>
    [Id(5)]
    public string? Column { get; init; }

    /// <summary>
    /// The column that holds each row's event time, or null if the dataset has no time column. With a time column, validation and test rows
    /// are later than the training rows. Rows with equal timestamps are always in the same split.
    /// </summary>
    [Id(6)]
    public string? Time { get; init; }

    /// <summary>
    /// The column that identifies each row's group, such as a customer or a patient. All rows of a group are in the same split and the same
    /// cross-validation fold. The value is null if the dataset has no group column.
    /// </summary>
    [Id(7)]
    public string? Group { get; init; }

    /// <summary>
    /// The boundary at which the training split ends, if the dataset is split by time or by group. The importer computes this boundary, so any value that you set is ignored.
    /// </summary>
    [Id(8)]
    public SplitBoundary? TrainUntil { get; init; }

    /// <summary>
    /// The boundary at which the validation split ends and the test split begins. Like <see cref="TrainUntil"/>, this boundary is computed
    /// by the importer.
    /// </summary>
    [Id(9)]
    public SplitBoundary? ValidationUntil { get; init; }

    /// <summary>
    /// The column that identifies each row, such as an order number. Its hash decides the split, so a row keeps its split when its other
    /// values change. If null, the whole row is hashed.
    /// </summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Key { get; init; }

    /// <summary>
    /// Whether an import moved repeated rows after comparing them with the others, so that a row's split can depend on other rows. The importer
    /// computes this value.
    /// </summary>
    [Id(11)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SpreadsRepeats { get; init; }
}
