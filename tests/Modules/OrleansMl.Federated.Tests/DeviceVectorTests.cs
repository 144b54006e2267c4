using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;
using OrleansMl.Updates.Values;

namespace OrleansMl.Federated.Tests;

/// <summary>Checks the published vectors, which the Python SDK computed, against the code that .NET devices and the cluster share.</summary>
public sealed class DeviceVectorTests
{
    private static readonly JsonNode All = JsonNode.Parse(
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "device-vectors.json"))
    )!;

    [Fact]
    public void Keys_are_derived_as_published() =>
        Check("keys", each =>
            Assert.Equal(
                Hex(each["key"]),
                SecureSecrets.Derive(
                    Hex(each["secret"]),
                    $"{each["purpose"]}",
                    Group(each).Context(),
                    (long)each["a"]!,
                    (long)each["b"]!
                )
            )
        );

    [Fact]
    public void Secrets_are_agreed_as_published() => Check("agreements", each =>
        {
            using var key = X25519Agreement.Instance.Open(Hex(each["privateKey"]));
            Assert.Equal(Hex(each["publicKey"]), key.PublicKey.ToArray());
            Assert.Equal(Hex(each["secret"]), key.Agree(Hex(each["peerPublicKey"])));
        });

    [Fact]
    public void Masks_are_generated_as_published() => Check("masks", each =>
        {
            var mask = new byte[(int)each["count"]! * (int)each["ringBits"]! / 8];
            MaskKey[] keys = [new(Hex(each["key"]), Subtract: false)];
            if ((int)each["ringBits"]! == 32)
                MaskStream.Add(
                    keys,
                    (long)each["offset"]!,
                    MemoryMarshal.Cast<byte, uint>(mask.AsSpan())
                );
            else
                MaskStream.Add(
                    keys,
                    (long)each["offset"]!,
                    MemoryMarshal.Cast<byte, ulong>(mask.AsSpan())
                );
            Assert.Equal(Hex(each["mask"]), mask);
        });

    [Fact]
    public void Secrets_are_split_as_published() => Check("shares", each =>
        {
            var shares = new byte[Hex(each["shares"]).Length];
            ShamirShares.Split(
                Hex(each["secret"]),
                (int)each["threshold"]!,
                Hex(each["coefficients"]),
                shares
            );
            Assert.Equal(Hex(each["shares"]), shares);
        });

    [Fact]
    public void Shares_are_sealed_as_published() => Check("sealedShares", each =>
        {
            var encrypted = new byte[SealedShares.Bytes];
            SealedShares.Seal(
                Hex(each["key"]),
                Hex(each["nonce"]),
                Hex(each["plaintext"]),
                encrypted
            );
            Assert.Equal(Hex(each["sealed"]), encrypted);
        });

    [Fact]
    public void Values_are_quantized_as_published() => Check("rings", each =>
        {
            var quantizer = Quantizer(each);
            var values = Read<float[]>(each["values"]);
            var ring = new long[values.Length + 1];
            ring[^1] = (long)each["weight"]!;
            quantizer.Quantize(values, ring[^1], ring.AsSpan(..^1));
            Assert.Equal(
                Hex(each["ring"]),
                ring.SelectMany(value => BitConverter.GetBytes(value).Take(quantizer.RingBits / 8))
            );
        });

    [Fact]
    public void Updates_are_masked_as_published() => Check("maskedUpdates", each =>
        {
            // The vectors' secrets are those that a client derives from a root of zeros.
            using var client = new SecureClient(Group(each), (long)each["device"]!, new byte[32]);
            var neighbors = Items(each["neighbors"]);
            var devices = SecurePacket.Numbers(
                "devices",
                [.. neighbors.Select(one => (long)one["device"]!)]
            );
            var keys = neighbors
                .SelectMany(one => Enumerable.Repeat(one["maskPublicKey"], 3))
                .SelectMany(Hex)
                .ToArray();
            client.Shares(
                SecurePacket.Write(
                    SecurePacket.Numbers("threshold", [2]),
                    devices,
                    SecurePacket.Rows("keys", SecureRoster.KeyBytes, keys)
                )
            );
            Assert.Equal(
                Hex(each["ring"]),
                client.Mask(
                    SecurePacket.Write(devices),
                    Read<float[]>(each["values"]),
                    (long)each["weight"]!,
                    Quantizer(each)
                )
            );
        });

    [Fact]
    public void Random_masks_keep_the_published_indices() => Check("randomMasks", each =>
        {
            var encoding = new DeviceEncoding
            {
                Encoding = UpdateEncoding.RandomMask,
                Share = (double)each["share"]!,
                Seed = long.Parse($"{each["seed"]}", CultureInfo.InvariantCulture),
            };
            float[] indices = [.. Enumerable.Range(0, (int)each["length"]!)];
            Assert.Equal(
                Read<float[]>(each["indices"]),
                Values(Encode(encoding, [new("w", [indices.Length], true)], indices).Get("values"))
            );
        });

    [Fact]
    public void Updates_are_encoded_as_published() => Check("encodings", each =>
        {
            var tensors = Items(each["tensors"]);
            var file = Encode(
                Read<DeviceEncoding>(each["update"]),
                [
                    .. tensors.Select(one => new ParameterSpec(
                        $"{one["name"]}",
                        Read<long[]>(one["shape"]),
                        true
                    )),
                ],
                [.. tensors.SelectMany(one => Read<float[]>(one["values"]))]
            );
            Assert.Equal(Items(each["encoded"]).Length, file.Tensors.Count);
            foreach (var expected in Items(each["encoded"]))
            {
                var tensor = file.Get($"{expected["name"]}");
                Assert.Equal($"{expected["dtype"]}", $"{tensor.Type}");
                Assert.Equal(Read<long[]>(expected["shape"]), tensor.Shape);
                Assert.Equal(Read<float[]>(expected["values"]), Values(tensor));
            }
        });

    [Fact]
    public void Columns_are_counted_as_published() => Check("statistics", each =>
        {
            var measure = Read<DeviceMeasurement>(each["measure"]);
            var examples = Items(each["examples"]);
            var sums = new MeasurementSums(measure, examples.Length);
            foreach (var index in sums.Chosen)
                sums.AddValues([
                    .. measure.Columns!.Select(column =>
                        Cell(examples[index][column.Name], column)
                    ),
                ]);
            AssertSums(each, sums);
        });

    [Fact]
    public void Predictions_are_scored_as_published() => Check("evaluations", each =>
        {
            var targets = Read<double[]>(each["targets"]);
            var sums = new MeasurementSums(
                Read<DeviceMeasurement>(each["measure"]),
                targets.Length
            );
            foreach (var index in sums.Chosen)
                sums.AddOutputs(
                    targets[index],
                    [.. Read<double[][][]>(each["outputs"]).Select(model => model[index])]
                );
            AssertSums(each, sums);
        });

    private static void Check(string name, Action<JsonNode> check)
    {
        Assert.NotEmpty(Items(All[name]));
        Assert.All(Items(All[name]), check);
    }

    private static void AssertSums(JsonNode each, MeasurementSums sums) =>
        Assert.Equal(Read<float[]>(each["sums"]), sums.ToValues(), (float one, float other) =>
            Math.Abs(one - other) < 1e-5
        );

    private static JsonNode[] Items(JsonNode? node) => [.. node!.AsArray().OfType<JsonNode>()];

    private static T Read<T>(JsonNode? node) => node.Deserialize<T>(ContractsJson.Options)!;

    private static byte[] Hex(JsonNode? node) =>
        node is JsonArray rows ? [.. rows.SelectMany(Hex)] : Convert.FromHexString($"{node}");

    private static SecureGroup Group(JsonNode each) =>
        new() { Name = $"{each["group"]}", Size = 4 };

    private static RingQuantizer Quantizer(JsonNode each) =>
        new((int)each["ringBits"]!, (int)each["levels"]!, (double)each["valueRange"]!);

    private static object? Cell(JsonNode? value, StatisticsColumn column) =>
        value?.GetValueKind() switch
        {
            null => null,
            JsonValueKind.Number => (double)value,
            _ => Vocabulary.Spell($"{value}", Vocabulary.Of(column.Values), isNormalized: true),
        };

    private static SafetensorsFile Encode(
        DeviceEncoding encoding,
        ParameterSpec[] tensors,
        float[] values
    )
    {
        var random = new SplitMix64(1);
        var builder = new SafetensorsBuilder();
        UpdateCodecs
            .Create(encoding)
            .Encode(UpdateLayout.Of(tensors), values, [], ref random, builder);
        return builder.Build();
    }

    private static float[] Values(SafetensorsTensor tensor) =>
        tensor.Type switch
        {
            SafetensorsType.U8 => [.. tensor.Data.Span],
            SafetensorsType.I32 => [.. MemoryMarshal.Cast<byte, int>(tensor.Data.Span)],
            _ => [.. tensor.AsSingles()],
        };
}
