namespace OrleansMl.Core.Datasets.Queries;

public enum SyncMode
{
    Incremental,
    Full,
}
