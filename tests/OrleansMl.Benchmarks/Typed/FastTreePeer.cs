using System.Runtime;
using Microsoft.ML;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>ML.NET's FastTree behind the preprocessing that its Model Builder generates, in a <c>PredictionEngine</c>.</summary>
internal sealed class FastTreePeer : IDisposable
{
    private readonly PredictionEngine<TypedRow, Output> _engine;

    public FastTreePeer(TypedRow[] rows, int trees, int leaves)
    {
        var ml = new MLContext(seed: 1);
        string[] inputs = [.. MixedTable.Inputs.Select(name => name.ToUpperInvariant())];
        var columns = Array.ConvertAll(inputs, name => new InputOutputColumnPair(name));
        var model = ml
            .Transforms.Categorical.OneHotEncoding(columns[MixedTable.Numbers..])
            .Append(ml.Transforms.ReplaceMissingValues(columns[..MixedTable.Numbers]))
            .Append(ml.Transforms.Concatenate("Features", inputs))
            .Append(
                ml.BinaryClassification.Trainers.FastTree(
                    numberOfLeaves: leaves,
                    numberOfTrees: trees
                )
            )
            .Fit(ml.Data.LoadFromEnumerable(rows));
        _engine = ml.Model.CreatePredictionEngine<TypedRow, Output>(model);
    }

    /// <inheritdoc cref="TypedApp.Accuracy"/>
    public double Accuracy { get; private set; }

    public TypedCost Measure(int count)
    {
        var compiled = JitInfo.GetCompilationTime();
        var began = Environment.CpuUsage.TotalTime;
        var right = 0;
        for (var i = 0; i < count; i++)
        {
            var row = TypedApp.Rows[i % TypedApp.Rows.Length];
            if (_engine.Predict(row).PredictedLabel == row.Label)
                right++;
        }

        Accuracy = (double)right / count;
        return new TypedCost(
            (Environment.CpuUsage.TotalTime - began).TotalMicroseconds / count,
            Database: 0,
            (JitInfo.GetCompilationTime() - compiled).TotalMicroseconds / count
        );
    }

    public void Dispose() => _engine.Dispose();

    private sealed class Output
    {
        public bool PredictedLabel { get; set; }

        public float Probability { get; set; }
    }
}
