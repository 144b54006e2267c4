using System.Runtime.InteropServices;
using System.Text;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Cases.Tests.Preprocessed;
using OrleansMl.Devices;
using OrleansMl.TestSupport.Training;

namespace OrleansMl.Cases.Tests.Devices;

/// <summary>Devices train through the WebGPU plug-in, with real shaders on SwiftShader, a software adapter.</summary>
public sealed class ProviderTests(CasesSilo silo) : DeviceCases(silo)
{
    private const string Driver = "/usr/lib/chromium/vk_swiftshader_icd.json";
    private const string Cpu = "CPUExecutionProvider";
    private const string WebGpu = "WebGpuExecutionProvider";

    private static readonly Lazy<OrtEpDevice> Adapter = new(RegisterPlugIn);
    private static readonly Example[] Texts =
    [
        .. Enumerable
            .Range(0, 9)
            .Select(i => new Example
            {
                ["text"] = ColorModels.Text(new Random(i), i % 3),
                ["label"] = ColorModels.Colors[(i + 1) % 3],
            }),
    ];

    [Fact]
    public async Task A_device_trains_the_same_model_on_webgpu_and_after_each_kind_of_fallback()
    {
        RequireAdapter();
        await ImportModelAsync("provider-colors", "text", isTrainable: true);
        var sessions = 0;

        var (_, expected) = await TrainAsync("cpu", null);
        var (status, prediction) = await TrainAsync("webgpu", AppendWebGpu);

        Assert.Equal((WebGpu, null), (status.Name, status.FallbackReason));
        Assert.InRange(status.Difference!.Value, 0, 1e-3);
        Assert.Equal(expected, prediction, Close);
        await AssertFallsBackAsync("idle", "ran none of the graph's operators", _ => { });
        await AssertFallsBackAsync("missing", "CUDA", options =>
            options.AppendExecutionProvider_CUDA()
        );
        // The first session is that of a check, which passes.
        await AssertFallsBackAsync("lost", "unplugged", options =>
            AppendWebGpu(sessions++ == 0 ? options : throw new IOException("unplugged"))
        );

        async Task AssertFallsBackAsync(string name, string reason, Action<SessionOptions> append)
        {
            var (fallback, predicted) = await TrainAsync(name, append);
            Assert.Equal((Cpu, null), (fallback.Name, fallback.Difference));
            Assert.Contains(reason, fallback.FallbackReason, StringComparison.Ordinal);
            Assert.Equal(expected, predicted, Close);
        }
    }

    [Fact]
    public async Task A_network_with_dropout_and_a_frozen_encoder_passes_the_checks()
    {
        RequireAdapter();
        var encoder = RandomEncoders.WriteTextEncoder(Silo.Scratch("provider-encoder.onnx"));
        (await Silo.Oml("model", "import", "provider-encoder", encoder)).Done();
        await ImportRowsAsync("provider-texts", "text");
        var config = await WriteAsync(
            "provider-texts.yaml",
            """
            model: provider-texts
            dataset: provider-texts
            model_type: network
            input_features: [{ name: text, type: text, encoder: { type: pretrained, model: provider-encoder } }]
            output_features: [{ name: label, type: category }]
            combiner: { type: concat, hidden: [8], dropout: 0.5 }
            trainer: { max_steps: 1 }
            """
        );
        (await Silo.Oml("train", config, "--follow")).Done();

        var (status, _) = await TrainAsync(
            "dropout",
            AppendWebGpu,
            "start: provider-texts, graph: true"
        );

        Assert.Equal((WebGpu, null), (status.Name, status.FallbackReason));
    }

    private static bool Close(float a, float b) => Math.Abs(a - b) < 1e-5;

    private static void AppendWebGpu(SessionOptions options) =>
        options.AppendExecutionProvider(OrtEnv.Instance(), [Adapter.Value], null);

    private static void RequireAdapter() =>
        Assert.SkipUnless(
            File.Exists(Driver) && NativeLibrary.TryLoad("libvulkan.so.1", out _),
            "needs chromium-common and libvulkan1; scripts/test installs them"
        );

    /// <summary>Borrows the silo's plug-in, because the package OrleansMl.Devices has none.</summary>
    private static OrtEpDevice RegisterPlugIn()
    {
        // Native code does not see the variables that Environment sets.
        foreach (
            var (name, value) in new[]
            {
                ("ORT_WEBGPU_EP_ALLOW_SOFTWARE_ADAPTER", "1"),
                ("VK_ICD_FILENAMES", Driver),
            }
        )
            Assert.Equal(
                0,
                SetEnv(Encoding.UTF8.GetBytes($"{name}\0"), Encoding.UTF8.GetBytes($"{value}\0"), 1)
            );

        var silo = AppContext.BaseDirectory.Replace(
            "tests/OrleansMl.Cases.Tests",
            "src/OrleansMl.Silo",
            StringComparison.Ordinal
        );
        OrtEnv
            .Instance()
            .RegisterExecutionProviderLibrary(
                "webgpu",
                Path.Combine(silo, "runtimes/linux-x64/native/libonnxruntime_providers_webgpu.so")
            );
        return OrtEnv.Instance().GetEpDevices().First(device => device.EpName == WebGpu);
    }

    [DllImport("libc", EntryPoint = "setenv")]
    private static extern int SetEnv(byte[] name, byte[] value, int overwrite);

    /// <summary>Runs a job of one device, and returns the final model's probabilities for a text.</summary>
    private async Task<(ProviderStatus, float[])> TrainAsync(
        string name,
        Action<SessionOptions>? append,
        string model =
            "start: provider-colors, output_features: [{ name: label, type: category, classes: [red, green, blue] }]"
    )
    {
        var job = $"provider-{name}";
        await SubmitAsync(
            $$"""
            name: {{job}}
            model: { register_as: {{job}}, {{model}} }
            cohort: { size: 1, quorum: 1, overprovision: 1, deadline_seconds: 900 }
            work: { steps: 3, batch: 0, learning_rate: 0.5, max_examples: 100 }
            secure: { enabled: false }
            stop: { rounds: 1 }
            """
        );
        var options = new DeviceOptions
        {
            AppendProvider = append,
            LongPollTimeout = TimeSpan.FromSeconds(1),
        };
        using var device = Open(job, "only", options);
        device.Examples = Texts;
        await device.RunAsync(null, Token);

        var prediction = (await device.PredictAsync([Texts[0]], Token))[0];
        return (device.Provider, (float[])prediction["label_probabilities"]);
    }
}
