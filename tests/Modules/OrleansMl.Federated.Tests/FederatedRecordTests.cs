using System.Reflection;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Tests;

/// <summary>Round records must round-trip through both the Orleans serializer and JSON.</summary>
public sealed class FederatedRecordTests
{
    private static readonly ArtifactId Some = ArtifactId.Of("some"u8);

    public static TheoryData<Type> Records =>
        [
            .. typeof(RoundPlan)
                .Assembly.GetExportedTypes()
                .Where(type => type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false)),
        ];

    [Theory]
    [MemberData(nameof(Records))]
    public void Every_wire_record_has_an_OrleansMl_alias(Type record) =>
        Assert.Equal(
            // A renamed record keeps its released alias.
            record.Name == "UpdateMetadata"
                ? "oml.UpdateFacts"
                : $"oml.{record.Name}",
            record.GetCustomAttribute<AliasAttribute>()?.Alias
        );

    [Fact]
    public void The_exact_sums_of_a_leaf_round_trip() =>
        AssertComesBack(
            new LeafResult
            {
                Leaf = 3,
                Updates = 2,
                Sum = Some,
                Scalars = new Dictionary<string, Int128>
                {
                    ["examples"] = Int128.MaxValue,
                    ["loss"] = Int128.MinValue,
                },
            }
        );

    [Fact]
    public void An_update_round_trips_bit_for_bit() =>
        AssertComesBack(
            new UpdateEntry
            {
                Job = "phones",
                BaseRound = 6,
                Round = 7,
                Device = long.MaxValue,
                Leaf = 1,
                Content = Some,
                Bytes = 4,
                Inline = new byte[] { 0, 1, 0xFE, 0xFF },
                Facts = new UpdateMetadata
                {
                    Examples = 600,
                    Norm = 0.1 + 0.2,
                    Coefficient = double.Epsilon,
                },
            }
        );

    [Fact]
    public void An_offer_round_trips_with_its_plan() =>
        AssertComesBack(
            new RoundOffer
            {
                Round = new RoundPlan
                {
                    Job = "phones",
                    Round = 7,
                    Plan = new DevicePlan
                    {
                        Revision = 1,
                        Model = new DevicePlanModel
                        {
                            Tensors = [new DeviceTensor { Name = "w", Shape = [10, 784] }],
                        },
                        Work = new DeviceWork
                        {
                            Epochs = 1,
                            Batch = 32,
                            LearningRate = 0.1,
                            MaxExamples = 600,
                        },
                    },
                    Base = Some,
                    BaseBytes = 31_400,
                    Layout = Some,
                    Leaves = 2,
                    Size = 100,
                    Target = 130,
                    Quorum = 80,
                    OpenedAt = DateTimeOffset.UnixEpoch,
                    Deadline = DateTimeOffset.UnixEpoch.AddMinutes(10),
                },
                Members = DeviceNumbers.Pack([1, 5, 900]),
                LabelSets = [2],
            }
        );

    private static void AssertComesBack<T>(T record)
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer>();
        var json = JsonSerializer.Serialize(record, ContractsJson.Options);

        var overTheWire = serializer.Deserialize<T>(serializer.SerializeToArray(record));
        var fromTheDatabase = JsonSerializer.Deserialize<T>(json, ContractsJson.Options);

        Assert.Equal(json, JsonSerializer.Serialize(overTheWire, ContractsJson.Options));
        Assert.Equal(json, JsonSerializer.Serialize(fromTheDatabase, ContractsJson.Options));
    }
}
