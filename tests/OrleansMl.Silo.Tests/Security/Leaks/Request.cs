using System.Text.RegularExpressions;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>
/// A request, or a template with slots for names. <c>$dataset$</c> is a dataset that must exist, <c>$new-dataset$</c> one that the request
/// may create, and <c>$new-id$</c> any unique text.
/// </summary>
/// <param name="Address">The path and query, or the grain's key.</param>
/// <param name="Body">The body. A gRPC message and a grain call's arguments are in JSON.</param>
internal sealed partial record Request(string Address, string Body = "", string? ContentType = null)
{
    /// <summary>Whether the body is one of <see cref="Samples.Documents"/>.</summary>
    public bool HasDocument { get; init; }

    /// <summary>Whether the template has a slot for a resource.</summary>
    public bool HasSlot =>
        Slot().Matches($"{Address}{Body}").Any(slot => slot.Groups["kind"].Value != "id");

    /// <summary>
    /// Puts each target into each slot of its kind. The other slots get the sender's own names, so that only the target can cause a
    /// denial. A template without slots gives one request.
    /// </summary>
    public IEnumerable<Request> Expand(
        ILookup<string, string> targets,
        string own,
        Func<string> newName
    )
    {
        var text = $"{Address}\n{Body}";
        if (!HasSlot)
            yield return Fill(null, "");
        foreach (Match slot in Slot().Matches(text))
        {
            foreach (var target in targets[slot.Groups["kind"].Value])
                yield return Fill(slot, target);
        }

        Request Fill(Match? chosen, string target)
        {
            var parts = Slot()
                .Replace(text, slot => slot.Index == chosen?.Index ? target
                    : slot.Groups["new"].Success ? newName()
                    : own)
                .Split('\n', 2);
            return this with { Address = parts[0], Body = parts[1] };
        }
    }

    public override string ToString() => $"{Address} {Body.ReplaceLineEndings(" ")}";

    [GeneratedRegex(@"\$(?<new>new-)?(?<kind>[a-z]+)\$")]
    private static partial Regex Slot();
}
