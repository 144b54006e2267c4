using YamlDotNet.RepresentationModel;

namespace OrleansMl.Storage.Upgrades;

/// <summary>
/// Releases up to 0.8.0 inferred corrections unless a view turned them off. Models were trained on the values of such a view, so its
/// stored versions keep them.
/// </summary>
internal static class InferredCorrectionsUpgrade
{
    /// <param name="text">A feature view with today's keys.</param>
    public static string Apply(string text) => YamlEditor.Edit(text, (editor, view) =>
        {
            if (InferredCorrections(view))
                editor.Add((YamlMappingNode)view, after: "available_at", "corrections", _ =>
                    "true"
                );
        });

    private static bool InferredCorrections(YamlNode view) =>
        TextOf(view, "available_at") is { } availableAt
        && availableAt != TextOf(view, "time")
        && YamlEditor.Find(view, "event_id") is null
        && YamlEditor.Find(view, "corrections") is null
        && (
            TextOf(view, "where") is not null
            || YamlEditor
                .ChildrenOf(YamlEditor.Find(view, "features"))
                .Any(feature => TextOf(feature, "aggregation") is not (null or "last"))
        );

    private static string? TextOf(YamlNode mapping, string key) =>
        (YamlEditor.Find(mapping, key) as YamlScalarNode)?.Value;
}
