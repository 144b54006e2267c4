using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Monitoring;

/// <summary>Finds an input's or output's dataset column through the policy, the training configuration or its own name.</summary>
internal sealed class ReferenceColumns
{
    private readonly DatasetManifest? _manifest;
    private readonly SplitStatistics? _statistics;
    private readonly ModelVersionSnapshot _version;
    private readonly string? _predictedSplit;
    private readonly Dictionary<string, string> _names = [];

    public ReferenceColumns(
        ModelVersionSnapshot version,
        DatasetManifest? manifest,
        WatchPolicy policy
    )
    {
        _manifest = manifest;
        _statistics = manifest?.Statistics.FirstOrDefault(s => s.Split == policy.ReferenceSplit);
        _version = version;
        var isTrainingData = policy.Reference is null
            ? version.Lineage.Bundle is not { } bundle || manifest?.Id == bundle.Dataset
            : manifest?.Id == version.Lineage.Dataset;
        if (manifest is not null && isTrainingData)
            _predictedSplit = policy.ReferenceSplit;
        var signature = TrainedColumns.SignatureOf(version);
        foreach (var tensor in signature.Inputs.Concat(signature.Outputs))
        {
            if (tensor.Column is { } column)
                _names[tensor.Name] = column;
        }
        foreach (var input in version.Signature.Inputs.Where(input => input.Column is not null))
            _names[input.Name] = input.Column!;
        AddImported(signature);
        foreach (var (name, column) in policy.Columns)
            _names[name] = column;
    }

    /// <summary>Whether there is anything to compare with.</summary>
    public bool Known => _statistics is not null;

    /// <summary>Whether the version has its own loss or a named task, whose outputs have no distribution in common with their targets.</summary>
    public bool HasObjective => _version.Signature.Objective is not null;

    /// <summary>Whether the version comes from a training run.</summary>
    public bool IsFromTrainingRun =>
        (_version.Lineage.Run ?? _version.Lineage.Bundle?.Run) is not null;

    /// <summary>Returns the distribution of an output's predictions for the reference rows, or null when training stored none.</summary>
    public OutputSummary? FindPredictions(string output) =>
        _predictedSplit is not null
        && TrainedOutputs.Find(_version, output, _predictedSplit) is { } summary
        && summary.PredictedCounts.Count + summary.PredictedQuantiles.Count > 0
            ? summary
            : null;

    /// <summary>Whether the version flags anomalies.</summary>
    public bool FlagsAnomalies =>
        TaskRegistry
            .Of(_version.Signature)
            .Metrics.Any(metric => metric.Name is MetricNames.AnomalyRate);

    /// <summary>Returns how many reference rows an anomaly model flagged and how many it did not; zeros if that is unknown.</summary>
    public List<(string Value, long Count)> CountFlags()
    {
        var evaluation = _version.Evaluations.FirstOrDefault(each => each.Split == _predictedSplit);
        var rows = evaluation?.Examples ?? 0;
        var rate = evaluation?.Metrics.GetValueOrDefault(MetricNames.AnomalyRate) ?? 0;
        var flagged = (long)Math.Round(rate * rows);
        return [("false", rows - flagged), ("true", flagged)];
    }

    /// <summary>Returns the column and its statistics, or null.</summary>
    public (DatasetColumn Column, ColumnStatistics Statistics)? Find(string tensor)
    {
        var name = _names.GetValueOrDefault(tensor, tensor);
        var column = _manifest?.Schema.FirstOrDefault(c => c.Name == name);
        var statistics = _statistics?.Columns.FirstOrDefault(c => c.Column == name);
        return column is null || statistics is null ? null : (column, statistics);
    }

    private void AddImported(ModelSignature signature)
    {
        var columns = (_manifest?.Schema ?? [])
            .Select(column => column.Name)
            .ToLookup(ImportedColumns.InputNameOf);
        foreach (var input in signature.Inputs.Where(ImportedColumns.IsUnassigned))
        {
            if (columns[input.Name].ToList() is [var only])
                _names[input.Name] = only;
        }

        // Class scores, and class numbers that were given names, have no distribution in common with the target column.
        foreach (
            var output in signature.Outputs.Where(output =>
                output is { Dimensions: not null, Column: not null }
            )
        )
        {
            if (signature.ClassValues is not null || output.Shape is [_, > 1])
                _names.Remove(output.Name);
        }
    }
}
