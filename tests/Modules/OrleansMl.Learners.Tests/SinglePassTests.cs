using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Tests;

public sealed class SinglePassTests
{
    [Fact]
    public void One_pass_over_an_event_gives_its_key_its_value_and_its_inputs()
    {
        var signature = new ModelSignature
        {
            Inputs = [Number("user"), Number("unit_price")],
            Outputs = [],
        };
        var spec = new LearnerSpec
        {
            Online = new() { PerKey = "user" },
            Target = "sold",
        };
        var reader = new KeyRowReader(spec, signature, output: null, featureTimes: []);
        var inputs = new RecordingWriter();

        var row = reader.ReadEvent(
            """{"unitPrice":2.5,"note":{"user":1},"sold":4,"user":7}"""u8,
            inputs,
            DateTimeOffset.UnixEpoch
        );

        Assert.Equal(new KeyRow("7", 4, DateTimeOffset.UnixEpoch), row);
        Assert.Equal(["1=2.5", "0=7", "end"], inputs.Calls);
    }

    private static TensorSignature Number(string name) =>
        new()
        {
            Name = name,
            Datatype = "FP32",
            Shape = [-1, 1],
        };

    private sealed class RecordingWriter : IInstanceWriter
    {
        public List<string> Calls { get; } = [];

        public void Write(int input, ref Utf8JsonReader value) =>
            Calls.Add($"{input}={Encoding.UTF8.GetString(value.ValueSpan)}");

        public void EndInstance() => Calls.Add("end");

        public IReadOnlyList<InferenceTensor> ToTensors() => [];
    }
}
