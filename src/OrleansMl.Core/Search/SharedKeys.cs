using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Search;

/// <summary>Writes the keys that all default spaces of a search share: data, inputs, outputs and cross-validation.</summary>
internal sealed class SharedKeys
{
    private readonly SearchDocument _document;
    private readonly DatasetManifest _dataset;
    private readonly string _model;
    private readonly List<string> _except;
    private readonly List<ColumnChoice> _inputs;
    private readonly string? _time;

    public SharedKeys(SearchDocument document, DatasetManifest dataset, string model)
    {
        _document = document;
        _dataset = dataset;
        _model = model;
        _time = document.Time ?? dataset.Splits.Time;
        Outputs = ChooseOutputs(document, dataset);

        // Every validated group is new to the model, so its identifier can only be memorized.
        _except =
        [
            .. document.Except.Union(
                new[]
                {
                    document.Group ?? dataset.Splits.Group,
                    document.Outcomes?.KnownAt,
                }.OfType<string>()
            ),
        ];
        _inputs =
        [
            .. ColumnChooser
                .Choose(
                    dataset,
                    [.. _except, .. Outputs.Select(output => output.Column)],
                    [],
                    takesRemarks: true,
                    mayBeId: column =>
                        !(document.KeepsNumericIds && column.Kind is ColumnKind.Integer)
                )
                .Where(choice => choice.Type is not null),
        ];
        RequireImageEncoder();
        Cost = CostOf(TextFeatures.Default);
        Folds = SearchFolds.For(document, dataset, Cost, Outputs[0].Column);
    }

    public IReadOnlyList<(string Column, string Name, FeatureType Type)> Outputs { get; }

    public TableCost Cost { get; }

    public CrossValidationConfig Folds { get; }

    /// <summary>Whether an output has a Poisson or Tweedie loss, which only trees and solved linear models support.</summary>
    public bool HasLogLink => Outputs.Any(output => LossKeyOf(output.Name).Length > 0);

    /// <summary>Whether the time column is an input, but not the only one.</summary>
    public bool CanOmitTime => _inputs.Count > 1 && _inputs.Exists(input => input.Column == _time);

    /// <summary>Whether the search compares a text encoder with n-grams.</summary>
    public bool ComparesTextFeatures =>
        _inputs.Exists(input => input.Type is FeatureType.Text && EncoderOf(input) is not null);

    /// <summary>Returns the table's shape with these features for its free text.</summary>
    public TableCost CostOf(TextFeatures text)
    {
        var encoded = _inputs.FindAll(input =>
            EncoderOf(input) is not null
            && (text, input.Type) is not (TextFeatures.Ngrams, FeatureType.Text)
        );
        var plain = _inputs.FindAll(input =>
            !encoded.Contains(input) || (text, input.Type) is (TextFeatures.Both, FeatureType.Text)
        );
        var cost = TableCost
            .Of(_dataset, Outputs, plain)
            .WithEmbeddings(encoded.Sum(input => EncoderOf(input)!.Width()));
        return cost with
        {
            Rows = SearchFolds.CountLabeledRows(_dataset, Outputs[0].Column),
            Vocabularies = plain.Count(input => input.Type is FeatureType.Text),
            IsRegression = Outputs[0].Type is FeatureType.Number,
        };
    }

    /// <summary>Returns the YAML, ending in a line break.</summary>
    public string Write(bool omitsTime, TextFeatures text = TextFeatures.Default)
    {
        List<string> lines = [$"model: {_model}", $"dataset: {_dataset.Id}"];
        if (_document.Features.Count > 0)
        {
            if (
                _dataset.Schema.Any(column =>
                    column.Name == _document.Time && column.Kind is ColumnKind.Date
                )
            )
                lines.Add($"time: {SearchFolds.Quote(_document.Time!)}");
            lines.Add($"features: [{string.Join(", ", _document.Features.Select(Write))}]");
        }

        if (_document.Outcomes is { } outcomes)
            lines.Add($"outcomes: {Write(outcomes)}");
        if (_document.TrustInputs.Count > 0)
            lines.Add($"trust_inputs: {Write(_document.TrustInputs)}");
        lines.Add(
            $"input_features: {WriteInputs(omitsTime ? [.. _except, _time!] : _except, text)}"
        );
        lines.Add($"output_features: [{string.Join(", ", Outputs.Select(Write))}]");
        lines.Add($"cross_validation: {SearchFolds.Write(Folds)}");
        return string.Join('\n', lines) + '\n';
    }

    /// <summary>An integer target with few values is a category, unless the search optimizes a regression metric for it.</summary>
    private static List<(string Column, string Name, FeatureType Type)> ChooseOutputs(
        SearchDocument document,
        DatasetManifest dataset
    )
    {
        var outputs = TargetChooser.Choose(dataset, document.Targets, findsTags: true);
        return
        [
            .. outputs.Select(output =>
                IsInteger(output.Column) && HasRegressionMetric(output.Name)
                    ? output with
                    {
                        Type = FeatureType.Number,
                    }
                    : output
            ),
        ];

        bool IsInteger(string name) =>
            dataset.Schema.Any(column => column.Name == name && column.Kind is ColumnKind.Integer);

        bool HasRegressionMetric(string name) =>
            MetricNames
                .Of(FeatureType.Number)
                .Concat([MetricNames.PoissonDeviance, MetricNames.TweedieDeviance])
                .Any(metric =>
                    document.Optimize.Contains(MetricNames.Prefix(name, outputs.Count) + metric)
                );
    }

    private EncoderFile? EncoderOf(ColumnChoice input) =>
        _document.EncoderFiles.FirstOrDefault(file => file.InputType() == input.Type);

    private void RequireImageEncoder()
    {
        var files = _dataset
            .Schema.Where(column => column.Kind is ColumnKind.ImageFile)
            .Select(column => column.Name);
        if (
            _inputs.Find(input =>
                input.Type is FeatureType.Image
                && files.Contains(input.Column)
                && EncoderOf(input) is null
            ) is
            { } images
        )
            throw new InvalidInputException(
                $"search: the image files in '{images.Column}' need a pretrained image encoder under 'encoders'. {EncoderAdvice.Import} To train the built-in CNN from scratch instead, use 'oml train'."
            );
    }

    private string WriteInputs(List<string> except, TextFeatures text)
    {
        List<string> keys = [];
        if (except.Count > 0)
            keys.Add($"except: {Write(except)}");
        if (_inputs.Exists(input => input.Type is FeatureType.Text or FeatureType.Tags))
            keys.Add("text: true");
        var encoders = _document
            .EncoderFiles.Where(file =>
                (text, file.InputType()) is not (TextFeatures.Ngrams, FeatureType.Text)
            )
            .Select(file => $"{file.Encoder.Version}")
            .ToList();
        if (encoders.Count > 0)
            keys.Add($"encoders: {Write(encoders)}");
        if (text is TextFeatures.Both)
            keys.Add("keep_ngrams: true");
        return keys.Count == 0 ? "all" : $"{{ {string.Join(", ", keys)} }}";
    }

    private static string Write(OutcomesConfig outcomes)
    {
        List<string> keys = [];
        if (outcomes.KnownAt is { } column)
            keys.Add($"known_at: {SearchFolds.Quote(column)}");
        if (outcomes.Wait is { } wait)
            keys.Add($"wait: {DurationText.Format(wait)}");
        if (outcomes.Default is { } outcome)
            keys.Add($"default: {SearchFolds.Quote(outcome)}");
        if (outcomes.KeepImplausible)
            keys.Add("keep_implausible: true");
        return $"{{ {string.Join(", ", keys)} }}";
    }

    private static string Write(FeatureSelection features)
    {
        List<string> keys = [$"view: {SearchFolds.Quote(features.View)}"];
        if (features.Columns.Count > 0)
            keys.Add($"columns: {Write(features.Columns)}");
        if (features.Keys.Count > 0)
            keys.Add($"keys: {Write(features.Keys)}");
        if (features.Prefix.Length > 0)
            keys.Add($"prefix: {SearchFolds.Quote(features.Prefix)}");
        return $"{{ {string.Join(", ", keys)} }}";
    }

    private string Write((string Column, string Name, FeatureType Type) output)
    {
        var column =
            output.Column == output.Name ? "" : $", column: {SearchFolds.Quote(output.Column)}";
        // A name such as null or true is not text unless it is quoted.
        var name = DocumentWriter.Flow(new ScalarNode(1, 1, output.Name, Quoted: true));
        return $"{{ name: {name}{column}, type: {$"{output.Type}".ToLowerInvariant()}{SearchThreshold.KeysFor(_document, output.Type)}{LossKeyOf(output.Name)} }}";
    }

    /// <summary>A search that optimizes a deviance trains with its loss.</summary>
    private string LossKeyOf(string output)
    {
        var prefix = MetricNames.Prefix(output, Outputs.Count);
        return _document.Optimize.Contains(prefix + MetricNames.PoissonDeviance)
                ? ", loss: { type: poisson }"
            : _document.Optimize.Contains(prefix + MetricNames.TweedieDeviance)
                ? ", loss: { type: tweedie }"
            : "";
    }

    private static string Write(IEnumerable<string> columns) =>
        $"[{string.Join(", ", columns.Select(SearchFolds.Quote))}]";
}
