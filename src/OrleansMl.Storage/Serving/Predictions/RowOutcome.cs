namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>What is known of a row's outcome. The numbers are stored.</summary>
internal enum RowOutcome
{
    Open = 0,
    Joined = 1,
    Unobservable = 2,
}
