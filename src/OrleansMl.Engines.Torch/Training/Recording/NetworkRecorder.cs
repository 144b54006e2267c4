using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Cpu;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Training.Steps;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training.Recording;

/// <summary>
/// Samples a network's gradients, updates and activations while it trains. It only reads, and which steps it samples depends on
/// nothing but the step and the losses, so a resumed run records the same history.
/// </summary>
internal sealed class NetworkRecorder
{
    private const int Samples = 32;

    /// <summary>A sample costs about as much as a step, so this bounds the overhead of short runs.</summary>
    private const int MinStepsBetweenSamples = 40;

    private const int SamplesPerProbe = 4;
    private const int MaxLayers = 64;

    /// <summary>A loss this many times the highest so far is sampled as well, to catch exploding gradients.</summary>
    private const double Spike = 4;

    private readonly StepContext _context;
    private readonly Action<NetworkRecorder> _probed;
    private readonly (string Name, NetworkParameter Weights)[] _layers;
    private readonly Dictionary<string, float[]> _copies = [];
    private readonly long _period;
    private List<(LayerSample Sample, NetworkParameter Weights, float[] Before)>? _pending;

    /// <summary>Starts an empty history.</summary>
    /// <param name="context">The training loop.</param>
    /// <param name="probed">Called after each measurement of the activations during training.</param>
    public NetworkRecorder(StepContext context, Action<NetworkRecorder> probed)
    {
        _context = context;
        _probed = probed;
        _period = Math.Max(MinStepsBetweenSamples, context.Length.TotalSteps / Samples);
        History = new TrainingHistory { Graph = ModelGraph.Of(context.Network.Plan) };
        _layers = ChooseLayers(History.Graph, context.Network.Parameters);
    }

    /// <summary>The measurements so far.</summary>
    public TrainingHistory History { get; private set; }

    /// <summary>The training loop.</summary>
    public StepContext Context => _context;

    /// <summary>Resumes from a checkpoint. One that was written without diagnostics has no history.</summary>
    public void Restore(TrainingHistory? history) => History = history ?? History;

    /// <summary>Records a step's loss, and its gradients if the step is sampled. Call it before the optimizer.</summary>
    /// <param name="step">The step, from 1.</param>
    /// <param name="loss">The batch's loss.</param>
    /// <param name="kernels">What computed the gradients; null: autograd.</param>
    public void BeforeUpdate(long step, float loss, CpuNetwork? kernels = null)
    {
        loss = Finite(loss);
        var isSpike = loss > Spike * History.PeakLoss && History.Steps.Count < 3 * Samples;
        History.PeakLoss = Math.Max(History.PeakLoss, loss);
        History.PendingLoss += loss;
        History.PendingSteps++;
        if (!isSpike && step % _period != 0 && step != _context.Length.TotalSteps)
            return;

        _pending = [];
        foreach (var (name, weights) in _layers)
        {
            var values = kernels is null ? GradientOf(weights) : kernels.GradientOf(weights);
            if (values.IsEmpty)
                continue;

            // A new large array for each sample would cause full garbage collections.
            if (!_copies.TryGetValue(name, out var before))
            {
                before = new float[values.Length];
                _copies[name] = before;
            }
            Floats(weights.Tensor).CopyTo(before);
            var sample = new LayerSample(
                name,
                Norm(before),
                Norm(values),
                0,
                null,
                Histogram.Of(values)
            );
            _pending.Add((sample, weights, before));
        }
    }

    /// <summary>Completes the sample of a step. Call it after the optimizer.</summary>
    public void AfterUpdate(long step)
    {
        if (_pending is null)
            return;

        List<LayerSample> layers = [];
        foreach (var (sample, weights, before) in _pending)
        {
            var after = Floats(weights.Tensor);
            layers.Add(
                sample with
                {
                    UpdateNorm = Finite(MathF.Sqrt(VectorSums.SquaredDistance(before, after))),
                    Weights = Histogram.Of(after),
                }
            );
        }
        History.Steps.Add(
            new StepSample(InAllSlots(step), History.PendingLoss / History.PendingSteps, layers)
        );
        _pending = null;
        History.PendingLoss = 0;
        History.PendingSteps = 0;

        // After an overflow, every unit would look dead.
        if (
            step % (SamplesPerProbe * _period) != 0
            || step == _context.Length.TotalSteps
            || History.PeakLoss >= float.MaxValue
        )
            return;
        Probe(step);
        _probed(this);
    }

    /// <summary>Records the validation loss after an epoch.</summary>
    public void AddValidationLoss(double loss) => History.ValidationLosses.Add(Finite((float)loss));

    /// <summary>Measures the activations with the current weights.</summary>
    public void Probe(long step)
    {
        // Early stopping may restore other weights at a step that was already measured.
        while (History.Activity is [.., var last] && last.Step == InAllSlots(step))
            History.Activity.RemoveAt(History.Activity.Count - 1);
        if (!_context.Network.Plan.HasActivation())
            return;

        foreach (var layer in ActivationProbe.Measure(_context, InAllSlots(step)).Take(MaxLayers))
            History.Activity.Add(layer);
    }

    private long InAllSlots(long step) => step * _context.Job.Part.Of;

    /// <summary>Returns the weight matrices in the graph's order. If there are too many, embeddings and the middle layers are left out.</summary>
    private static (string, NetworkParameter)[] ChooseLayers(
        IReadOnlyList<GraphNode> graph,
        NetworkParameters parameters
    )
    {
        var matrices = parameters
            .Trained.Where(parameter => parameter.Spec.Shape.Count > 1)
            .ToDictionary(parameter => parameter.Spec.Name);
        var nodes = graph.Where(node => matrices.ContainsKey(WeightsOf(node))).ToList();
        if (nodes.Count > MaxLayers)
            nodes.RemoveAll(node => node.Type == ModelGraph.Embedding);
        if (nodes.Count > MaxLayers)
            nodes.RemoveRange(MaxLayers / 2, nodes.Count - MaxLayers);
        return [.. nodes.Select(node => (node.Name, matrices[WeightsOf(node)]))];

        static string WeightsOf(GraphNode node) =>
            ParameterNames.Parameter(node.Name, ParameterNames.Weight);
    }

    /// <summary>Returns a tensor's values, which are valid until the step's scope is disposed.</summary>
    private static ReadOnlySpan<float> Floats(torch.Tensor tensor) =>
        MemoryMarshal.Cast<byte, float>(tensor.detach().cpu().contiguous().bytes);

    private static ReadOnlySpan<float> GradientOf(NetworkParameter parameter) =>
        parameter.Tensor.grad is { } gradient ? Floats(gradient) : [];

    private static float Norm(ReadOnlySpan<float> values) =>
        Finite(MathF.Sqrt(VectorSums.Summarize(values).SumOfSquares));

    // JSON has no infinity or NaN.
    private static float Finite(float value) => float.IsFinite(value) ? value : float.MaxValue;
}
