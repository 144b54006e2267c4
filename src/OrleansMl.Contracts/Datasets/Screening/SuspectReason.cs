namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>Why a row is flagged.</summary>
public enum SuspectReason
{
    /// <summary>Models that were not trained on the row find its label improbable.</summary>
    Mislabeled = 0,

    /// <summary>The row's image contains a backdoor trigger.</summary>
    Backdoor = 1,
}
