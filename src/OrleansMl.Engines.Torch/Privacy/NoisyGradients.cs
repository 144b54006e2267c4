using System.Runtime.InteropServices;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>
/// Computes the gradient of a DP-SGD step (Abadi et al. 2016, arXiv 1607.00133): the clipped gradients of a Poisson sample, plus
/// Gaussian noise. The training rows reach the weights in no other way.
/// </summary>
internal sealed class NoisyGradients : IDisposable
{
    /// <summary>The most rows per pass, which bounds the memory for per-example gradients.</summary>
    private const int MaxChunk = 256;

    /// <summary>Passes are padded to a multiple of this, because the assembler keeps a batch of each size.</summary>
    private const int ChunkStep = 32;

    private readonly SecureRandom _random = new();
    private readonly Contracts.Privacy.PrivacyGuarantee _guarantee;
    private readonly NetworkParameters _parameters;
    private readonly IGradientClipper _clipper;
    private readonly BatchAssembler _batches;
    private readonly torch.Device _device;
    private readonly int _rows;

    public NoisyGradients(
        TrainingPlan plan,
        SplitTable train,
        TrainableModel model,
        HeadLoss loss,
        torch.Device device
    )
    {
        _guarantee = plan.Privacy!.Guarantee;
        _parameters = model.Parameters;
        _device = device;
        _rows = train.Rows;
        ExpectedRows = _guarantee.SamplingRate * plan.Privacy.Length.Rows;
        _clipper =
            model is Network
                ? new GradientClipper(plan.Model, _parameters, loss, _guarantee.ClipNorm)
                : new ExampleClipper(model, loss, _guarantee.ClipNorm);
        // With a known seed, one more row would predictably shift the augmentation and dropout of the rows behind it.
        _batches = new BatchAssembler(
            train,
            plan.Model,
            plan.Trainer.Augmentation,
            _random.NextSeed()
        );
    }

    /// <summary>The public mean size of a sample. The actual size is never revealed.</summary>
    public double ExpectedRows { get; }

    /// <summary>Sets the gradient of every parameter that is not frozen. Call this within a dispose scope.</summary>
    public void Set()
    {
        var trained = _parameters.Trained.Where(p => p.Tensor.requires_grad).ToList();
        var sums = trained.ToDictionary(
            parameter => parameter.Spec.Name,
            parameter => torch.zeros([.. parameter.Spec.Shape], device: _device)
        );

        torch.manual_seed(_random.NextSeed());
        foreach (var chunk in _random.Sample(_rows, _guarantee.SamplingRate).Chunk(MaxChunk))
        {
            using var scope = torch.NewDisposeScope();
            var padded = new int[(chunk.Length + ChunkStep - 1) / ChunkStep * ChunkStep];
            chunk.CopyTo(padded, 0);
            var batch = _batches.Assemble(padded, _random.NextSeed());
            _clipper.Accumulate(batch.To(_device), chunk.Length, sums);
        }

        foreach (var parameter in trained)
        {
            var sum = sums[parameter.Spec.Name].cpu();
            _random.AddGaussian(
                MemoryMarshal.Cast<byte, float>(sum.bytes),
                _guarantee.NoiseMultiplier * _guarantee.ClipNorm
            );
            parameter.Tensor.grad = sum.div(ExpectedRows).to(_device);
        }
    }

    public void Dispose() => _batches.Dispose();
}
