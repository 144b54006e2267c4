using OrleansMl.Core.Security;

namespace OrleansMl.Services.Operations;

/// <summary>
/// The identities of the callers who started the current request or attempt. None of them may approve a proposal that results from it.
/// They travel with grain calls, so child tasks inherit them. Every entrance overwrites them, and whatever continues in the background
/// stores them and sets them again.
/// </summary>
public static class Initiators
{
    /// <summary>The name of the entry in the request context.</summary>
    public const string Key = "oml.initiators";

    /// <summary>The identities; empty if the silo acts on its own, or does not check clients' grain calls.</summary>
    public static IReadOnlyList<string> Current => RequestContext.Get(Key) as string[] ?? [];

    /// <summary>Makes a caller the initiator until the calling asynchronous method returns.</summary>
    public static void Set(AccessGrant caller)
    {
        ArgumentNullException.ThrowIfNull(caller);
        Set(Union([caller.Name], caller.OtherIdentities));
    }

    /// <summary>Sets the initiators until the calling asynchronous method returns.</summary>
    /// <param name="identities">The stored identities, if any.</param>
    /// <param name="submitter">The submitter's name, which stands in if no identities were stored.</param>
    public static void Set(IReadOnlyList<string>? identities, string submitter = "") =>
        RequestContext.Set(
            Key,
            Union(identities is { Count: > 0 } ? identities : [submitter], null)
        );

    /// <summary>Returns stored identities together with the current ones.</summary>
    public static IReadOnlyList<string> AddTo(IReadOnlyList<string>? identities) =>
        Union(identities, Current);

    /// <summary>Returns the distinct identities of two lists.</summary>
    public static string[] Union(IReadOnlyList<string>? first, IReadOnlyList<string>? second) =>
        [.. (first ?? []).Union(second ?? []).Where(identity => identity.Length > 0)];
}
