using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>How an imported graph is connected to a dataset, and which of its parameters are trained. The others stay in its file.</summary>
/// <param name="Inputs">The graph's inputs, in the order of the plan's inputs.</param>
/// <param name="Heads">What each of the plan's heads reads.</param>
/// <param name="Weights">The initializers that change.</param>
/// <param name="Adapters">The low-rank adapters.</param>
public sealed record GraphPlan(
    IReadOnlyList<GraphInput> Inputs,
    IReadOnlyList<GraphHead> Heads,
    IReadOnlyList<GraphWeight> Weights,
    IReadOnlyList<LoraAdapter> Adapters
)
{
    /// <summary>The graph's own outputs that are still served, under their final names.</summary>
    public IReadOnlyList<TensorSignature> KeptOutputs { get; init; } = [];

    /// <summary>The heads' outputs that are returned as FP64, because callers of the start version expect that.</summary>
    public IReadOnlyList<string> DoubleOutputs { get; init; } = [];

    /// <summary>The new names of the tensors whose names the heads' outputs take.</summary>
    public IReadOnlyDictionary<string, string> Renamed { get; init; } =
        new Dictionary<string, string>();

    /// <summary>Whether the graph's batch size is fixed at 1.</summary>
    public bool IsRowByRow { get; init; }

    /// <summary>The value of <c>start_from.cut</c> that created the heads, in this run or an earlier one; otherwise null.</summary>
    public string? Cut { get; init; }

    /// <summary>The loss inside the graph, whose statistics are the only readout; null if the heads predict.</summary>
    public Objective? Objective { get; init; }

    /// <summary>With an objective: the version's signature, without its inputs.</summary>
    public ModelSignature? Served { get; init; }

    /// <summary>Returns the distinct readouts. The trunk's output is their values side by side.</summary>
    public IReadOnlyList<GraphReadout> Readouts() =>
        [.. Heads.Select(head => head.Readout).Distinct()];

    /// <summary>Returns the position of a head's first value in the trunk's output.</summary>
    public int StartOf(GraphHead head) =>
        Readouts().TakeWhile(readout => readout != head.Readout).Sum(readout => readout.Width)
        + head.Start;

    /// <summary>Returns the changing initializers, followed by the adapters' factors.</summary>
    public IEnumerable<GraphWeight> AllWeights() =>
        Weights.Concat(Adapters.SelectMany(adapter => new[] { adapter.Down(), adapter.Up() }));

    /// <summary>Returns the graph's part of the model's state.</summary>
    public IEnumerable<ParameterSpec> Parameters() =>
        AllWeights().Select(weight => weight.ToSpec());

    /// <summary>Returns the plan of an objective as it applies to the fine-tuned file, whose graph contains the new head.</summary>
    internal GraphPlan AfterTraining()
    {
        var objective = Objective!.AfterTraining();
        return this with
        {
            Objective = objective,
            Heads =
            [
                Heads[0] with
                {
                    Readout = Heads[0].Readout with { Tensor = objective.Tensor },
                },
            ],
        };
    }

    /// <summary>Returns where the fine-tuned file has a head's scores.</summary>
    /// <param name="head">One of the plan's heads.</param>
    internal GraphHead ScoresOf(HeadPlan head, GraphHead source) =>
        head.Layers.Count > 0
            ? GraphHead.Of(
                new GraphReadout(
                    GraphHead.ScoresOf(head.Name),
                    GraphPooling.Flatten,
                    Math.Max(1, head.Classes.Count)
                )
            )
            : source with
            {
                Readout = source.Readout with { Tensor = FinalName(source.Readout.Tensor) },
            };

    /// <summary>Returns a tensor's name in the fine-tuned file.</summary>
    public string FinalName(string tensor) => Renamed.GetValueOrDefault(tensor, tensor);
}
