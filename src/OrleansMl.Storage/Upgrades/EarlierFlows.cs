using System.Text.RegularExpressions;
using OrleansMl.Core.Flows;
using YamlDotNet.RepresentationModel;

namespace OrleansMl.Storage.Upgrades;

/// <summary>Rewrites a flow of a release up to 0.8.0, so that it does the same today.</summary>
internal static partial class EarlierFlows
{
    private const string Values = "values";
    private const string Parameters = "parameters";

    /// <summary>What an <c>alert</c> trigger without <c>kinds</c> meant.</summary>
    public static IReadOnlyList<AlertTriggerKind> AlertKinds { get; } =
    [AlertTriggerKind.Rule, AlertTriggerKind.Drift];

    public static void Upgrade(YamlEditor editor, YamlNode flow)
    {
        RenameKeys(editor, flow);

        foreach (var trigger in YamlEditor.ChildrenOf(YamlEditor.Find(flow, "triggers")))
            if (
                YamlEditor.Find(trigger, "alert") is not null
                && YamlEditor.Find(trigger, "kinds") is null
            )
                editor.AddList((YamlMappingNode)trigger, after: "alert", "kinds", "rule", "drift");
    }

    /// <summary>Leaves the triggers as they are, so it is also right for a flow that this release accepted.</summary>
    public static void RenameKeys(YamlEditor editor, YamlNode flow)
    {
        editor.RenameKey(flow, Values, Parameters);

        var steps = YamlEditor.Find(flow, "steps");
        foreach (var step in YamlEditor.ChildrenOf(steps))
        {
            editor.RenameKey(step, "within", "timeout");
            if (YamlEditor.Find(step, "with") is { } arguments)
                new EarlierKeys(editor, node => Resolve(node, flow, step)).InStep(
                    (YamlEditor.Find(step, "do") as YamlScalarNode)?.Value,
                    arguments
                );
        }

        RenameReferences(editor, steps);
    }

    private static void RenameReferences(YamlEditor editor, YamlNode? steps)
    {
        var references = YamlEditor.ChildrenOf(steps).SelectMany(ReferencesOf).ToList();

        // Only today's flows can have a step that is called 'values'.
        if (
            YamlEditor.Find(steps, Values) is not null
            || references.TrueForAll(each => each.Name.Value != Values)
        )
            return;

        Rename(Values, Parameters);

        // A step that is called 'parameters' would hide them.
        editor.RenameKey(steps!, Parameters, $"{Parameters}_step");
        if (YamlEditor.Find(steps, Parameters) is not null)
            Rename(Parameters, $"{Parameters}_step");

        void Rename(string word, string replacement)
        {
            foreach (var (scalar, name) in references.Where(each => each.Name.Value == word))
                editor.Replace(scalar, name.Index, word, replacement);
        }
    }

    /// <summary>Finds the first segment of each name that a step refers to.</summary>
    private static IEnumerable<(YamlScalarNode Scalar, Group Name)> ReferencesOf(YamlNode step) =>
        from place in ((string Key, Regex Pattern)[])
            [
                ("with", Placeholder()),
                ("for_each", Placeholder()),
                ("if", Word()),
                ("after", Word()),
            ]
        from scalar in ScalarsOf(YamlEditor.Find(step, place.Key))
        from match in place.Pattern.Matches(scalar.Value!)
        select (scalar, match.Groups["name"]);

    private static IEnumerable<YamlScalarNode> ScalarsOf(YamlNode? node) =>
        node is YamlScalarNode scalar
            ? [scalar]
            : YamlEditor.ChildrenOf(node).SelectMany(ScalarsOf);

    /// <summary>Follows a placeholder to a parameter's default or to a list's items, which may be whole sections of a step's document.</summary>
    private static IEnumerable<YamlNode> Resolve(YamlNode node, YamlNode flow, YamlNode step)
    {
        if (
            node is not YamlScalarNode { Value: { } text }
            || Placeholder().Match(text) is not { Success: true } match
            || match.Length < text.Length
        )
            return [node];

        IEnumerable<YamlNode> roots = match.Groups["name"].Value switch
        {
            Values or Parameters => new[] { Values, Parameters }
                .Select(key => YamlEditor.Find(flow, key))
                .OfType<YamlNode>(),
            "item"
                when YamlEditor.Find(step, "for_each") is { } list
                    && !ReferenceEquals(list, node) => Resolve(list, flow, step)
                .SelectMany(YamlEditor.ChildrenOf),
            _ => [],
        };
        var fields = match.Groups["fields"].Value.Split('.', StringSplitOptions.RemoveEmptyEntries);
        return roots
            .Select(root => fields.Aggregate<string, YamlNode?>(root, YamlEditor.Find))
            .OfType<YamlNode>();
    }

    [GeneratedRegex(@"\$\{\s*(?<name>[A-Za-z][A-Za-z0-9_]*)(?<fields>[A-Za-z0-9_.]*)\s*\}")]
    private static partial Regex Placeholder();

    // A condition's string literals match without a name.
    [GeneratedRegex("""'[^']*'|"[^"]*"|(?<name>[A-Za-z][A-Za-z0-9_]*)[A-Za-z0-9_.]*""")]
    private static partial Regex Word();
}
