using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Datasets.Origins;

/// <summary>Rewrites the references to datasets in a step's document.</summary>
internal static class DatasetSpelling
{
    /// <summary>Adds the version number to each reference that lacks it, and removes it from each that has it.</summary>
    /// <remarks>
    /// <c>${dataset}</c> is <c>parcels@3</c> in a run that the dataset triggered, and <c>parcels</c> in any other run. Stored results are
    /// keyed by their document's text, so a cache lookup must try both spellings.
    /// </remarks>
    public static string Toggle(string document, DatasetVersionId version) =>
        Replace(document, text => text == version.Name ? $"{version}"
            : text == $"{version}" ? version.Name
            : text);

    /// <summary>Lists the references as they are written.</summary>
    public static IReadOnlySet<string> List(string document)
    {
        HashSet<string> references = [];
        Replace(document, text =>
        {
            references.Add(text);
            return text;
        });
        return references;
    }

    /// <summary>Replaces each reference. A document that cannot be parsed stays as it is.</summary>
    public static string Replace(string document, Func<string, string> replace)
    {
        var limits = new DocumentLimits();
        var reading = new DocumentParseContext(limits);
        return DocumentReader.Read(document, limits, reading) is MappingNode root && !reading.Failed
            ? DocumentWriter.Write((MappingNode)Replace("", root, replace))
            : document;
    }

    private static DocumentNode Replace(
        string key,
        DocumentNode value,
        Func<string, string> replace
    ) =>
        (key, value) switch
        {
            // The parameters of users' code can have any names.
            ("parameters", _) => value,
            (_, MappingNode mapping) => mapping with
            {
                Entries =
                [
                    .. mapping.Entries.Select(entry =>
                        KeyValuePair.Create(
                            entry.Key,
                            Replace(key is "datasets" ? key : entry.Key.Text, entry.Value, replace)
                        )
                    ),
                ],
            },
            (_, SequenceNode list) => list with
            {
                Items = [.. list.Items.Select(item => Replace(key, item, replace))],
            },
            ("dataset" or "datasets" or "against" or "open_rows", ScalarNode name) => name with
            {
                Text = replace(name.Text),
            },
            _ => value,
        };
}
