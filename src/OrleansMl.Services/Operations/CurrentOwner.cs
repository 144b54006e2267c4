namespace OrleansMl.Services.Operations;

/// <summary>
/// The <see cref="Core.Security.Tasks.TaskOwner"/> of the current request or attempt, as JSON. It travels with grain calls, so the children of a
/// flow or search inherit it. Every entrance overwrites it: HTTP requests, clients' grain calls, attempts and flow triggers.
/// </summary>
public static class CurrentOwner
{
    /// <summary>The value for a caller that may not run code.</summary>
    public const string Nobody = "";

    /// <summary>The name of the entry in the request context.</summary>
    public const string Key = "oml.owner";

    /// <summary>The owner; null in a client's grain call to a silo that does not check such calls.</summary>
    public static string? Json => RequestContext.Get(Key) as string;

    /// <summary>Sets the owner until the calling asynchronous method returns; null means <see cref="Nobody"/>.</summary>
    public static void Set(string? json) => RequestContext.Set(Key, json ?? Nobody);
}
