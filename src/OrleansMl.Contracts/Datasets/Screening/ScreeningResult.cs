namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>The result of a <c>screen</c> task, which ranks the rows of a dataset version by how likely they are mislabeled or poisoned.</summary>
public sealed record ScreeningResult
{
    /// <summary>The task's file with all ranked rows, as CSV.</summary>
    public const string RowsFile = "rows.csv";

    /// <summary>The screened version.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The label column.</summary>
    public required string Target { get; init; }

    /// <summary>The number of rows that have a label, which are the ones ranked.</summary>
    public required int Rows { get; init; }

    /// <summary>The number of rows flagged as mislabeled.</summary>
    public required int Mislabeled { get; init; }

    /// <summary>The score from which rows were flagged as mislabeled: <c>min_score</c>, or else the lowest flagged score. Null if there is neither.</summary>
    public double? Threshold { get; init; }

    /// <summary>The number of rows flagged for a backdoor trigger.</summary>
    public required int Poisoned { get; init; }

    /// <summary>The estimated fraction of wrong labels among the rows without a trigger, 0 to 1.</summary>
    public required double NoiseRate { get; init; }

    /// <summary>The accuracy of the out-of-fold predictions against the given labels, 0 to 1. Rows with a backdoor trigger are excluded.</summary>
    public required double Accuracy { get; init; }

    /// <summary>The suspected backdoors.</summary>
    public required IReadOnlyList<SuspectedBackdoor> Backdoors { get; init; }

    /// <summary>The first 100 rows of the ranking.</summary>
    public required IReadOnlyList<SuspectRow> Top { get; init; }

    /// <summary>Notes on what was not checked and how far the flags can be trusted, one sentence each.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>The dataset version without the flagged rows; null unless <c>save_as</c> was given.</summary>
    public DatasetVersionId? Saved { get; init; }
}
