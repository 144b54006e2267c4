namespace OrleansMl.Mlflow.Stores;

/// <summary>The progress of a logged model's upload. The numbers are those of MLflow's protocol.</summary>
public enum LoggedModelStatus
{
    /// <summary>Not a valid status.</summary>
    Unspecified = 0,

    /// <summary>Files may still be missing.</summary>
    Pending = 1,

    /// <summary>All files were uploaded.</summary>
    Ready = 2,

    /// <summary>The upload failed.</summary>
    Failed = 3,
}
