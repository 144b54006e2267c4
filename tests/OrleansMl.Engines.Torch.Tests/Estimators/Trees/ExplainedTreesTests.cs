using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Explanations.Trees;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Estimators.Trees;

public sealed class ExplainedTreesTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void Shapley_values_match_those_from_all_feature_subsets_in_the_serving_engine()
    {
        var outcome = _bench.Train(
            Examples.Customers(600),
            """
            model: m
            dataset: memory
            input_features: all
            output_features:
              - { name: bought, type: binary }
              - { name: spent, type: number }
              - { name: segment, type: category }
            model_type: trees
            trees: { num_iterations: 30, num_leaves: 12, min_data_in_leaf: 3, min_data_per_group: 5 }
            """,
            _observer
        );
        ModelPlan plan;
        using (var onnx = File.OpenRead(outcome.OnnxPath))
            plan = PlanFile.Find(onnx)!;
        var weights = SafetensorsFile.Read(outcome.WeightsPath);
        var trees = new ExplainedTrees(
            plan,
            plan.Heads.ToDictionary(
                head => head.Name,
                head => HeadTrees.Read(weights.Get, ParameterNames.Head(head.Name))
            )
        );
        using var services = new ServiceCollection()
            .AddLogging()
            .AddSingleton(TimeProvider.System)
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var session = services
            .GetRequiredService<IInferenceEngine>()
            .Load(outcome.OnnxPath, outcome.Signature!);
        var inputs = GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath)).Inputs;
        var names = inputs.Select(input => input.Name).ToList();
        InferenceTensor[] Row(int row) => [.. inputs.Select(input => Cut(input, row))];

        foreach (var row in Enumerable.Range(1, 8))
        {
            var (ours, other) = (Row(row), Row(0));
            Check("spent", null, values => values[0]);
            Check("bought_probability", null, values => Math.Log(values[0] / (1 - values[0])));
            var (first, second) = (
                Explain("segment_probabilities", 0),
                Explain("segment_probabilities", 2)
            );
            // Only differences between class scores are meaningful.
            Near(
                Exact("segment_probabilities", values => Math.Log(values[0] / values[2])),
                [.. first.Contributions.Zip(second.Contributions, (a, b) => a - b)]
            );

            AttributionResult Explain(string output, int? target) =>
                trees
                    .Explain(
                        output,
                        target,
                        ours,
                        other,
                        (input, _) => names.IndexOf(input),
                        names.Count
                    )
                    .Result;

            void Check(string output, int? target, Func<float[], double> value)
            {
                var result = Explain(output, target);
                Near(Exact(output, value), result.Contributions);
                Near(
                    [Value(output, value, -1), Value(output, value, 0)],
                    [result.Value, result.Base]
                );
            }

            double Value(string output, Func<float[], double> value, int mask) =>
                value(
                    MemoryMarshal
                        .Cast<byte, float>(
                            session
                                .Run(
                                    [
                                        .. ours.Select(
                                            (input, i) => (mask >> i & 1) != 0 ? input : other[i]
                                        ),
                                    ],
                                    [output]
                                )
                                .Single()
                                .Data.Span
                        )
                        .ToArray()
                );

            IReadOnlyList<double> Exact(string output, Func<float[], double> value)
            {
                var n = names.Count;
                double[] sets =
                [
                    .. Enumerable.Range(0, 1 << n).Select(mask => Value(output, value, mask)),
                ];
                var factorial = Enumerable
                    .Range(0, n + 1)
                    .Select(i => Enumerable.Range(1, i).Aggregate(1.0, (a, b) => a * b))
                    .ToArray();
                return
                [
                    .. Enumerable
                        .Range(0, n)
                        .Select(player =>
                            Enumerable
                                .Range(0, 1 << n)
                                .Where(mask => (mask >> player & 1) == 0)
                                .Sum(mask =>
                                {
                                    var size = int.PopCount(mask);
                                    return factorial[size]
                                        * factorial[n - size - 1]
                                        / factorial[n]
                                        * (sets[mask | (1 << player)] - sets[mask]);
                                })
                        ),
                ];
            }
        }

        static void Near(IReadOnlyList<double> expected, IReadOnlyList<double> actual)
        {
            Assert.Equal(expected.Count, actual.Count);
            for (var i = 0; i < expected.Count; i++)
                Assert.Equal(expected[i], actual[i], 0.0005 * (1 + Math.Abs(expected[i])));
        }
    }

    private static InferenceTensor Cut(InferenceTensor input, int row)
    {
        var data = input.Data;
        var size = data.Length / (int)input.Shape[0];
        var start = row * size;
        if (input.Datatype == "BYTES")
        {
            // Strings are length-prefixed.
            start = 0;
            for (var i = 0; i < row; i++)
                start += SizeAt(start);
            size = SizeAt(start);
        }
        return input with { Shape = [1, .. input.Shape.Skip(1)], Data = data.Slice(start, size) };

        int SizeAt(int place) => sizeof(int) + BitConverter.ToInt32(data.Span[place..]);
    }
}
