namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>The reason why screening flagged a row.</summary>
public enum SuspectReason
{
    /// <summary>The row is probably mislabeled. Its label gets a low probability in out-of-fold predictions.</summary>
    Mislabeled = 0,

    /// <summary>The row's image contains a backdoor trigger.</summary>
    Backdoor = 1,
}
