namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>The reason why screening flagged a row.</summary>
public enum SuspectReason
{
    /// <summary>The row is probably mislabeled: models that were not trained on the row assign a low probability to its label.</summary>
    Mislabeled = 0,

    /// <summary>The row's image contains a backdoor trigger.</summary>
    Backdoor = 1,
}
