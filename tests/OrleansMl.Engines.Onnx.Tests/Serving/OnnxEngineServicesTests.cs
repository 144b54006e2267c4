using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Inference;
using OrleansMl.Engines.Onnx.Serving;
using OrleansMl.Engines.Onnx.Serving.Acceleration;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

public sealed class OnnxEngineServicesTests
{
    private static ServiceProvider Services(Action<OnnxEngineOptions> configure) =>
        new ServiceCollection()
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddOnnxEngine(configure)
            .BuildServiceProvider();

    [Fact]
    public void The_engine_is_registered_with_its_options()
    {
        using var services = Services(o => o.IntraOpThreads = 2);

        Assert.NotNull(services.GetRequiredService<IInferenceEngine>());
        Assert.Equal(
            2,
            services.GetRequiredService<IOptions<OnnxEngineOptions>>().Value.IntraOpThreads
        );
    }

    [Fact]
    public void Wrong_options_are_rejected_by_key()
    {
        using var services = Services(o =>
        {
            o.IntraOpThreads = 0;
            o.LoadTimeout = TimeSpan.Zero;
        });

        var error = Assert.Throws<OptionsValidationException>(() =>
            services.GetRequiredService<IInferenceEngine>()
        );

        Assert.Contains(
            "OnnxEngineOptions.IntraOpThreads: expected 1 to 256, got 0.",
            error.Failures
        );
        Assert.Equal(2, error.Failures.Count());
    }

    [Fact]
    public void GPUs_compute_in_full_precision() =>
        Assert.Equal(
            new Dictionary<string, string> { ["device_id"] = "2", ["use_tf32"] = "0" },
            CudaAccelerator.CreateOptions(2, memoryLimit: 0)
        );
}
