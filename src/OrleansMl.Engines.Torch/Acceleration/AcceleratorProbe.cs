using OrleansMl.Contracts;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using TorchSharp;
using static TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>Checks that a device can train: a convolution and a matrix product, forward and backward, must match the CPU's.</summary>
public static class AcceleratorProbe
{
    private const double Tolerance = 1e-4;

    /// <summary>Probes a device such as <c>cuda:0</c>. Every failure, including a library that does not load, is returned as the result.</summary>
    public static AcceleratorProbeResult Run(string device)
    {
        try
        {
            var difference = DifferenceFromCpu(TrainingAccelerator.Open(device));
            return new AcceleratorProbeResult(
                device,
                difference <= Tolerance
                    ? null
                    : $"The device '{device}' computes wrong results: a test gradient differs from the CPU's by {difference:E1}, expected at most {Tolerance:E0}."
            );
        }
        catch (Exception e) when (e is AcceleratorFailureException or InvalidInputException)
        {
            return new AcceleratorProbeResult(device, e.Message);
        }
        catch (Exception e)
        {
            return new AcceleratorProbeResult(
                device,
                $"The device '{device}' failed: {AcceleratorErrors.FirstLine(e.GetBaseException())}"
            );
        }
    }

    /// <summary>Returns the largest error of a test gradient, relative to the gradient's largest value.</summary>
    internal static double DifferenceFromCpu(torch.Device device)
    {
        using var scope = torch.NewDisposeScope();
        var expected = Gradient(torch.CPU);
        var actual = Gradient(device);
        return ((actual - expected).abs().max() / expected.abs().max()).item<float>();
    }

    private static torch.Tensor Gradient(torch.Device device)
    {
        torch.manual_seed(1);
        var images = torch.randn(8, 8, 10, 10).to(device);
        var kernel = torch.randn(8, 8, 3, 3).to(device).detach().requires_grad_();
        var weights = torch.randn(4, 512).to(device);

        linear(conv2d(images, kernel).flatten(1), weights).square().mean().backward();
        return kernel.grad!.cpu();
    }
}
