namespace OrleansMl.Client.Datasets;

/// <summary>The stage of an import.</summary>
public enum DatasetImportStage
{
    /// <summary>The files are being sent to the gateway.</summary>
    Uploading = 0,

    /// <summary>The gateway reads, checks and stores the rows.</summary>
    Importing = 1,
}
