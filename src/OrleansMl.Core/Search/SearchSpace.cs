using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Search;

/// <summary>A training configuration with tunable hyperparameters.</summary>
public sealed class SearchSpace
{
    private readonly MappingNode _root;

    private SearchSpace(MappingNode root, IReadOnlyList<SearchDimension> dimensions)
    {
        _root = root;
        Dimensions = dimensions;
    }

    internal IReadOnlyList<SearchDimension> Dimensions { get; }

    /// <summary>Reads a configuration with ranges and choices; null when errors were reported.</summary>
    internal static SearchSpace? Read(MappingNode root, string path, DocumentParseContext reading)
    {
        var dimensions = new List<SearchDimension>();
        Collect(root, "");
        return reading.Failed ? null : new SearchSpace(root, dimensions);

        void Collect(DocumentNode node, string place)
        {
            if (
                place.Length > 0
                && SearchDimension.Find(place, $"{path}.{place}", node, reading) is { } dimension
            )
            {
                reading.RecordPosition($"{path}.{place}", node);
                dimensions.Add(dimension);
                return;
            }
            if (node is MappingNode mapping)
            {
                foreach (var (key, value) in mapping.Entries)
                    Collect(value, place.Length == 0 ? key.Text : $"{place}.{key.Text}");
            }
            else if (node is SequenceNode list)
            {
                for (var i = 0; i < list.Items.Count; i++)
                    Collect(list.Items[i], $"{place}[{i}]");
            }
        }
    }

    /// <summary>Parses an internally generated search space.</summary>
    internal static SearchSpace Read(string yaml)
    {
        var reading = new DocumentParseContext(Limits);
        return Read((MappingNode)DocumentReader.Read(yaml, Limits, reading)!, "", reading)!;
    }

    /// <summary>Returns the configuration that some values give; null if it is invalid.</summary>
    internal TrainingConfig? FindConfig(IReadOnlyDictionary<string, string> values) =>
        Parse(values, out _);

    /// <exception cref="InvalidInputException">The configuration that the values give is invalid.</exception>
    internal TrainingConfig GetConfig(IReadOnlyDictionary<string, string> values) =>
        Parse(values, out var errors)
        ?? throw DocumentError.ToExceptionListingAll("training configuration", errors);

    /// <summary>Returns a copy with some keys overridden.</summary>
    internal SearchSpace With(IReadOnlyDictionary<string, string> values)
    {
        DocumentNode root = _root;
        foreach (var (path, value) in values)
            root = DocumentWriter.Put(root, path, Value(value));
        return new SearchSpace((MappingNode)root, Dimensions) { EncoderVersions = EncoderVersions };
    }

    /// <summary>Returns the same space, whose configurations name exact versions of their encoders.</summary>
    internal SearchSpace WithEncoders(IEnumerable<Contracts.Training.PinnedEncoder> encoders) =>
        new(_root, Dimensions)
        {
            EncoderVersions = encoders.ToDictionary(
                encoder => encoder.Reference,
                encoder => $"{encoder.Version}"
            ),
        };

    /// <summary>Returns the same with an exact version in <c>start_from</c>, which it must have.</summary>
    internal SearchSpace WithStart(ModelVersionId version) =>
        With(
            new Dictionary<string, string>
            {
                [_root.Find("start_from") is MappingNode ? "start_from.model" : "start_from"] =
                    $"{version}",
            }
        );

    /// <summary>Writes the configuration with one value for each dimension.</summary>
    /// <param name="values">By path; what is left out has the middle of its range, and other paths override fixed keys.</param>
    internal string Write(IReadOnlyDictionary<string, string> values) =>
        DocumentWriter.Write(Fill(values));

    /// <inheritdoc cref="Write"/>
    internal MappingNode Fill(IReadOnlyDictionary<string, string> values)
    {
        DocumentNode root = _root;
        foreach (var dimension in Dimensions)
            root = DocumentWriter.Put(
                root,
                dimension.Path,
                Value(values.GetValueOrDefault(dimension.Path) ?? dimension.ValueAt(0.5))
            );
        foreach (
            var path in values
                .Keys.Except(Dimensions.Select(d => d.Path))
                .Order(StringComparer.Ordinal)
        )
            root = DocumentWriter.Put(root, path, Value(values[path]));
        return (MappingNode)(EncoderVersions.Count == 0 ? root : PinEncoders(root, ""));
    }

    private Dictionary<string, string> EncoderVersions { get; init; } = [];

    private DocumentNode PinEncoders(DocumentNode node, string path) =>
        node switch
        {
            MappingNode mapping => mapping with
            {
                Entries =
                [
                    .. mapping.Entries.Select(entry =>
                        KeyValuePair.Create(
                            entry.Key,
                            PinEncoders(entry.Value, $"{path}.{entry.Key.Text}")
                        )
                    ),
                ],
            },
            SequenceNode list => list with
            {
                Items = [.. list.Items.Select(item => PinEncoders(item, path))],
            },
            ScalarNode name
                when path is ".input_features.encoder.model" or ".input_features.encoders" =>
                name with
                {
                    Text = EncoderVersions.GetValueOrDefault(name.Text, name.Text),
                },
            _ => node,
        };

    private static DocumentLimits Limits { get; } = new();

    private static DocumentNode Value(string yaml) =>
        DocumentReader.Read(yaml, Limits, new DocumentParseContext(Limits))!;

    private TrainingConfig? Parse(
        IReadOnlyDictionary<string, string> values,
        out IReadOnlyList<DocumentError> errors
    ) => TrainingConfigParser.TryParse(Write(values), out var config, out errors) ? config : null;
}
