using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Core.Tensors;
using OrleansMl.Engines.Onnx.Serving;
using OrleansMl.Engines.Onnx.Serving.Acceleration;
using static OrleansMl.Engines.Onnx.Tests.Serving.OnnxBytes;

namespace OrleansMl.Engines.Onnx.Tests.Serving.Acceleration;

/// <summary>Runs real shaders on a software adapter.</summary>
public sealed class WebGpuTests : OnnxEngineTestBase
{
    private readonly OnnxAcceleratorEngine _devices = new(
        Engine(),
        Options.Create(new OnnxEngineOptions { LoadTimeout = TimeSpan.FromMinutes(10) }),
        TimeProvider.System
    );

    public WebGpuTests()
    {
        // Native code does not see the variables that Environment sets.
        foreach (var (name, value) in SoftwareAdapter.Require())
            Assert.Equal(
                0,
                SetEnv(Encoding.UTF8.GetBytes($"{name}\0"), Encoding.UTF8.GetBytes($"{value}\0"), 1)
            );
    }

    [Fact]
    public async Task Padded_split_and_concurrent_batches_give_the_outputs_of_the_cpu()
    {
        using var cpu = Load(SmallNetworks.Cnn());
        using var first = LoadOnDevice(SmallNetworks.Cnn(), maxRows: 4);
        using var second = LoadOnDevice(SmallNetworks.Cnn(), maxRows: 0);

        await Task.WhenAll(
            Enumerable
                .Range(1, 11)
                .Select(rows =>
                    Task.Run(() => Compare(rows), TestContext.Current.CancellationToken)
                )
        );

        Assert.InRange(first.Difference, 0, 1e-4);
        Assert.DoesNotContain("Conv", first.CpuNodes.Keys);

        void Compare(int rows)
        {
            var random = new Random(rows);
            float[] pixels =
            [
                .. Enumerable
                    .Range(0, rows * SmallNetworks.Pixels)
                    .Select(_ => random.NextSingle()),
            ];
            InferenceTensor[] inputs = [Floats("x", [rows, SmallNetworks.Pixels], pixels)];
            var expected = cpu.Run(inputs, [])[0];
            AssertClose(expected, first.Run(inputs, [])[0]);
            AssertClose(expected, second.Run(inputs, [])[0]);
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 4)]
    [InlineData(5, 6)]
    public void The_graph_sees_only_padded_batch_sizes(int rows, int padded)
    {
        var path = Save(Unary("Relu"));
        using var native = new Microsoft.ML.OnnxRuntime.InferenceSession(path);
        var indexes = new IndexLimits(
            Core.Graphs.OnnxModel.Read(() => File.OpenRead(path)),
            Models.GraphOutline.Read(path)
        );
        var runner = new AcceleratorRunner(
            OnnxAccelerator.Of("webgpu:0"),
            native,
            indexes,
            maxRows: 6,
            long.MaxValue
        );
        var input = Floats(
            "x",
            [rows, 1],
            [.. Enumerable.Range(0, rows).Select(row => (float)row)]
        );
        long seen = 0;

        var output = runner.Run([input], [], batch =>
        {
            seen = batch[0].Shape[0];
            return [.. batch];
        });

        Assert.Equal(padded, seen);
        Assert.Equal(Floats(input), Floats(output[0]));
    }

    [Fact]
    public void A_token_outside_the_vocabulary_is_rejected_as_on_the_cpu()
    {
        using var cpu = Load(SmallNetworks.Transformer());
        using var device = LoadOnDevice(SmallNetworks.Transformer(), maxRows: 2);

        AssertClose(cpu.Run(Ids(49), [])[0], device.Run(Ids(49), [])[0]);
        Assert.Throws<InvalidInputException>(() => cpu.Run(Ids(50), []));
        var error = Assert.Throws<InvalidInputException>(() => device.Run(Ids(50), []));
        Assert.Equal("input 'x': expected indexes from -50 to 49, got 50.", error.Message);

        static InferenceTensor[] Ids(long last) =>
            [
                new()
                {
                    Name = "x",
                    Datatype = "INT64",
                    Shape = [1, SmallNetworks.Tokens],
                    Data = MemoryMarshal.AsBytes<long>([3, 1, 4, 1, 5, 9, 2, last]).ToArray(),
                },
            ];
    }

    [Fact]
    public void Texts_that_are_padded_to_a_few_lengths_give_the_outputs_of_the_cpu()
    {
        var model = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "words.onnx"));
        using var cpu = Load(model);
        using var device = LoadOnDevice(model, maxRows: 2);
        InferenceTensor[] texts =
        [
            new()
            {
                Name = cpu.Signature.Inputs[0].Name,
                Datatype = "BYTES",
                Shape = [3, 1],
                Data = TensorValues.OfTexts("good good bad good", "bad", "not good"),
            },
        ];

        foreach (var (expected, actual) in cpu.Run(texts, []).Zip(device.Run(texts, [])))
            AssertClose(expected, actual);
    }

    [Fact]
    public void Nodes_that_the_device_lacks_are_listed()
    {
        using var session = LoadOnDevice(Unary("Relu", "Hardmax"), maxRows: 0);

        Assert.Equal(new Dictionary<string, int> { ["Hardmax"] = 1 }, session.CpuNodes);
        var error = Assert.Throws<AcceleratorException>(() =>
            LoadOnDevice(Unary("Hardmax"), maxRows: 0)
        );
        Assert.Equal("The device webgpu:0 supports none of the model's operators.", error.Message);
    }

    [Fact]
    public void An_input_can_feed_nodes_on_both_the_cpu_and_the_device()
    {
        // Networks that are trained here replace missing values in this way.
        var model = Model(
            Graph(
                Input("x", Float, "batch", 1),
                Output("y", Float, "batch", 1),
                Constant("fill", Float, [1], Raw(7f)),
                Node("IsNaN", ["x"], ["missing"]),
                Node("Where", ["missing", "fill", "x"], ["y"])
            )
        );
        using var session = LoadOnDevice(model, maxRows: 0);

        var output = session.Run([Floats("x", [2, 1], float.NaN, 3)], [])[0];

        Assert.Equal([7f, 3f], Floats(output));
    }

    [Fact]
    public void A_model_whose_outputs_differ_from_the_cpu_is_not_loaded()
    {
        var error = Assert.Throws<AcceleratorException>(() =>
            LoadOnDevice(Unary("Relu", "RandomUniformLike"), maxRows: 0)
        );

        Assert.Equal(AcceleratorFault.Unsupported, error.Fault);
        Assert.StartsWith(
            "The model's outputs on webgpu:0 differ from the CPU's: 'y' is ",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [DllImport("libc", EntryPoint = "setenv")]
    private static extern int SetEnv(byte[] name, byte[] value, int overwrite);

    private static byte[] Unary(params string[] operators) =>
        Model(
            Graph([
                Input("x", Float, "batch", 1),
                Output("y", Float, "batch", 1),
                .. operators.Select(
                    (type, i) =>
                        Node(
                            type,
                            [i == 0 ? "x" : $"t{i}"],
                            [i == operators.Length - 1 ? "y" : $"t{i + 1}"]
                        )
                ),
            ])
        );

    private static void AssertClose(InferenceTensor expected, InferenceTensor actual)
    {
        Assert.Equal(expected.Shape, actual.Shape);
        foreach (var (cpu, device) in Floats(expected).Zip(Floats(actual)))
            Assert.Equal(cpu, device, 1e-4);
    }

    private IAcceleratorSession LoadOnDevice(byte[] model, int maxRows)
    {
        var path = Save(model, Path.GetRandomFileName());
        return _devices.Load(
            path,
            Engine().ReadSignature(path),
            new AcceleratorLoadOptions("webgpu:0") { MaxRows = maxRows }
        );
    }
}
