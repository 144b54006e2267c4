namespace OrleansMl.Console.Federated;

public enum FederatedJobAction
{
    /// <summary>Finishes the open round and starts no more.</summary>
    Pause,

    Resume,

    /// <summary>Ends the job and discards the open round.</summary>
    Cancel,
}
