using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>
/// K-fold cross-validation over the training and validation rows. Each fold is scored by a model trained on other folds,
/// and the registered model is trained on all of them.
/// </summary>
public sealed record CrossValidationConfig
{
    internal const int MinSampleRows = 1_000;

    /// <summary>The number of folds.</summary>
    [Key("Number of folds. Each is scored by a model that was not trained on it.")]
    [Range(2, 50)]
    public required int Folds { get; init; }

    /// <summary>The number of folds that are scored.</summary>
    [Key(
        "Number of folds to score. Scoring fewer folds takes less time. With a time column, the latest folds are scored.",
        Unset = "all"
    )]
    [Range(1, 50)]
    public int? Tried { get; init; }

    /// <summary>The group column.</summary>
    [Key(
        "A column that identifies an entity, such as a customer. Rows with the same value stay in one fold.",
        Unset = "the dataset's group column, if it has one"
    )]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string? Group { get; init; }

    /// <summary>The time column.</summary>
    [Key(
        "A date or number column. Each fold is scored by a model trained on earlier rows only.",
        Unset = "the dataset's time column, or else the configuration's 'time'; without either, the folds are random and stratified by class"
    )]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string? Time { get; init; }

    /// <summary>Whether nobody asked for folds by <see cref="Time"/>, so that too few distinct times are no error. Planning sets it.</summary>
    public bool IsTimeOptional { get; init; }

    /// <summary>The size of the sample that the folds are formed from.</summary>
    [Key(
        "Form the folds from a random sample of at most this many rows. The registered model is still trained on all rows, which need not fit in memory.",
        Unset = "all rows"
    )]
    [Range(MinSampleRows, int.MaxValue)]
    public int? MaxRows { get; init; }
}
