using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Events;

namespace OrleansMl.Gateway.Tests.Events;

public sealed class InstanceWriterTests
{
    private static readonly PredictionJson Json = new();

    private static readonly ModelSignature Signature = new()
    {
        Inputs =
        [
            new()
            {
                Name = "age",
                Datatype = "FP32",
                Shape = [-1, 1],
                AllowsMissing = true,
            },
            new()
            {
                Name = "city",
                Datatype = "BYTES",
                Shape = [-1],
                AllowsMissing = true,
            },
            new()
            {
                Name = "visits",
                Datatype = "INT64",
                Shape = [-1, 1],
            },
        ],
        Outputs = [],
    };

    [Fact]
    public void The_tensors_equal_those_of_a_request()
    {
        string[] rows =
        [
            """{"visits":3}""",
            """{"age":41.5,"city":"K\u00f6ln","visits":0}""",
            """{"visits":"7","city":12,"age":"2e1"}""",
            """{"age":null,"city":null,"visits":-1}""",
        ];
        var body = Encoding.UTF8.GetBytes($"{{\"instances\":[{string.Join(',', rows)}]}}");

        Assert.Equal(
            Json.ReadInstances(body, Signature, rows.Length).Select(Describe),
            Write(rows).Select(Describe)
        );
    }

    [Theory]
    [InlineData("""{"age":1}""")]
    [InlineData("""{"visits":1,"visits":2}""")]
    [InlineData("""{"visits":[1]}""")]
    [InlineData("""{"visits":1,"age":"old"}""")]
    public void An_instance_without_one_valid_value_per_input_is_rejected(string row) =>
        Assert.Throws<InvalidInputException>(() => Write(row));

    [Fact]
    public void A_model_with_a_vector_or_a_shared_column_gets_no_writer()
    {
        var age = Signature.Inputs[0];
        TensorSignature[][] unsupported =
        [
            [age with { Shape = [-1, 3] }],
            [age, age with { Name = "age_2", Column = "age" }],
        ];

        Assert.All(unsupported, inputs =>
            Assert.Null(Json.CreateInstanceWriter(Signature with { Inputs = inputs }, 1))
        );
    }

    private static string Describe(InferenceTensor tensor) =>
        $"{tensor.Name} {tensor.Datatype} [{string.Join(',', tensor.Shape)}] {Convert.ToHexString(tensor.Data.Span)}";

    private static IReadOnlyList<InferenceTensor> Write(params string[] rows)
    {
        var writer = Json.CreateInstanceWriter(Signature, rows.Length)!;
        foreach (var row in rows)
        {
            var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(row));
            reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var input = ModelInputs.Of(Signature).Find(reader.ValueSpan, out _);
                reader.Read();
                writer.Write(input, ref reader);
            }

            writer.EndInstance();
        }

        return writer.ToTensors();
    }
}
