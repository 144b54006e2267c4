using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace OrleansMl.Storage.Upgrades;

/// <summary>
/// Renames the keys that releases up to 0.8.0 accepted under a second name. Each is found by its path, since words such as <c>take</c> and
/// <c>share</c> are current keys elsewhere.
/// </summary>
/// <param name="resolve">Returns the values that a flow's placeholder stands for; null outside a flow.</param>
internal sealed partial class EarlierKeys(
    YamlEditor editor,
    Func<YamlNode, IEnumerable<YamlNode>>? resolve = null
)
{
    private static readonly Key[] Training =
    [
        new("start_from", "if_there", "optional"),
        new("start_from", "thaw_after", "unfreeze_after"),
        new("input_features.*.preprocessing", "places", "hash_buckets"),
        new("output_features.*.loss", "share", "quantile"),
    ];

    private static readonly Key[] FeatureView =
    [
        new("", "valid", "ttl"),
        new("", "known", "available_at"),
        new("features.*", "take", "aggregation"),
        new("features.*", "over", "window"),
    ];

    private static readonly Key[] Expectations =
    [
        new("", "least_rows", "min_rows"),
        new("columns.*", "moves", "ignore_drift"),
    ];

    public void InTraining(YamlNode root) => Rename(root, Training);

    public void InFeatureView(YamlNode root) => Rename(root, FeatureView);

    public void InExpectations(YamlNode root) => Rename(root, Expectations);

    public void InFederatedJob(YamlNode root)
    {
        if (Select(root, "model.config").FirstOrDefault() is YamlScalarNode config)
            editor.EditNested(config, (nested, node) => new EarlierKeys(nested).InTraining(node));
    }

    /// <summary>Upgrades the document of a task, or of a flow's step.</summary>
    public void InStep(string? kind, YamlNode root)
    {
        switch (kind)
        {
            case "train":
                InTraining(root);
                break;
            case "search":
                editor.RenameKey(root, "past", "warm_start");
                foreach (var training in Select(root, "training"))
                    InTraining(training);
                break;
            case "validate":
                foreach (var expectations in Select(root, "expect"))
                    InExpectations(expectations);
                break;
            case "notify":
                editor.RenameKey(root, "tell", "body");
                break;
            case "promote":
                foreach (var condition in Select(root, "if").OfType<YamlScalarNode>())
                    if (condition.Value is "not_worse")
                        editor.Replace(condition, 0, condition.Value, "better");
                break;
        }
    }

    /// <summary>Upgrades the value that a trial has at a path of a training configuration, such as <c>output_features[0].loss</c>.</summary>
    public void InTrialValue(string path, YamlNode value)
    {
        var prefix = $"{WithoutIndexes(path)}.";
        Rename(
            value,
            from key in Training
            where $"{key.Path}.".StartsWith(prefix, StringComparison.Ordinal)
            select key with
            {
                Path = $"{key.Path}."[prefix.Length..],
            }
        );
    }

    /// <summary>Upgrades such a path itself.</summary>
    public static string OfTrialPath(string path) =>
        Array.Find(Training, key => WithoutIndexes(path) == $"{key.Path}.{key.Earlier}")
            is { } found
            ? path[..^found.Earlier.Length] + found.Current
            : path;

    private static string WithoutIndexes(string path) => Index().Replace(path, ".*");

    private void Rename(YamlNode root, IEnumerable<Key> keys)
    {
        foreach (var key in keys)
        foreach (var mapping in Select(root, key.Path))
            editor.RenameKey(mapping, key.Earlier, key.Current);
    }

    private IEnumerable<YamlNode> Select(YamlNode root, string path)
    {
        var nodes = Alternatives(root);
        foreach (var step in path.Split('.', StringSplitOptions.RemoveEmptyEntries))
            nodes = nodes.SelectMany(node => Follow(node, step)).SelectMany(Alternatives);

        return nodes;
    }

    private static IEnumerable<YamlNode> Follow(YamlNode node, string step) =>
        step is "*" ? YamlEditor.ChildrenOf(node)
        : YamlEditor.Find(node, step) is { } value ? [value]
        : [];

    // In a search, any value may be { choices: [...] }.
    private IEnumerable<YamlNode> Alternatives(YamlNode node) =>
        (resolve?.Invoke(node) ?? [node]).SelectMany(value =>
            YamlEditor.Find(value, "choices") is YamlSequenceNode choices
                ? choices.Children
                : [value]
        );

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();

    /// <param name="Path">The path of the mapping that has the key; <c>*</c> stands for each item or value.</param>
    private sealed record Key(string Path, string Earlier, string Current);
}
