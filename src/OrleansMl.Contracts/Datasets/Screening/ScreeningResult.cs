namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>The result of a <c>screen</c> task, which ranks the rows of a dataset version by how likely they are to be mislabeled or poisoned.</summary>
public sealed record ScreeningResult
{
    /// <summary>The name of the CSV file to which the screening task writes its full ranking of the rows.</summary>
    public const string RowsFile = "rows.csv";

    /// <summary>The screened version.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The label column.</summary>
    public required string Target { get; init; }

    /// <summary>The number of rows that were ranked. Only rows that have a label are ranked.</summary>
    public required int Rows { get; init; }

    /// <summary>The number of rows flagged as mislabeled.</summary>
    public required int Mislabeled { get; init; }

    /// <summary>
    /// The score at or above which rows were flagged as mislabeled. If you set <c>min_score</c>, the threshold is that value. Otherwise, it
    /// is the lowest score among the flagged rows (null if there are none).
    /// </summary>
    public double? Threshold { get; init; }

    /// <summary>The number of rows that were flagged because they contain a backdoor trigger.</summary>
    public required int Poisoned { get; init; }

    /// <summary>The estimated fraction of wrong labels, from 0 to 1. Rows with a backdoor trigger are left out of the estimate.</summary>
    public required double NoiseRate { get; init; }

    /// <summary>
    /// The accuracy of the out-of-fold predictions against the dataset's labels, from 0 to 1. Rows with a backdoor trigger do not count
    /// towards the accuracy.
    /// </summary>
    public required double Accuracy { get; init; }

    /// <summary>The suspected backdoors.</summary>
    public required IReadOnlyList<SuspectedBackdoor> Backdoors { get; init; }

    /// <summary>The 100 rows that are most likely to be mislabeled or poisoned.</summary>
    public required IReadOnlyList<SuspectRow> Top { get; init; }

    /// <summary>Caveats about the result: what was not checked, and how far the findings can be trusted. Each note is one sentence.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>
    /// The cleaned dataset version, which omits the flagged rows. The value is null unless you set <c>save_as</c>.
    /// </summary>
    public DatasetVersionId? Saved { get; init; }
}
