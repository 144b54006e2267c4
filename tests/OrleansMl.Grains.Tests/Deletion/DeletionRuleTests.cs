using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Grains.Tests.Deletion;

/// <summary>Fails when something new is stored and nobody has decided how it is deleted.</summary>
public sealed class DeletionRuleTests
{
    // Each kind with the catalog kinds and grain states that its rule removes.
    private static readonly Dictionary<string, string> Removed = new()
    {
        [DeletionKinds.Model] =
            "model model-version model-report model-serving model-traffic model-watch model-residency model-devices device-version standing-alerts called-version",
        [DeletionKinds.Dataset] = "dataset dataset-version dataset-files",
        [DeletionKinds.Run] = "training-run",
        [DeletionKinds.Task] = "work found",
        [DeletionKinds.Job] = "inference-job",
        [DeletionKinds.FederatedJob] = "federated-job",
        [DeletionKinds.FeatureView] = "feature-view",
        [DeletionKinds.Labeling] = "labeling",
        [DeletionKinds.Flow] = "flow",
        [DeletionKinds.Schedule] = "batch-schedule",
        [DeletionKinds.Project] = "derivation trash retention pin",
    };

    private const string ClusterWide =
        "api-key-ring database feature-snapshot notice-board report-queue training-pool training-pool-backlog";
    private const string Expiring = "model-sequence";

    // Deleting these would reset a request quota, or lift a protection of personal data.
    private const string Permanent = "limit private-dataset pseudonym-key";

    [Fact]
    public void Every_kind_of_resource_has_exactly_one_registered_rule()
    {
        // A rule only stores its dependencies, so it needs none to name its kind.
        var rules = new ServiceCollection()
            .AddOrleansMlDeletion()
            .Where(service => service.ServiceType == typeof(DeletionRule))
            .Select(service => service.ImplementationType!.GetConstructors().Single())
            .Select(constructor =>
                (
                    (DeletionRule)
                        constructor.Invoke(new object?[constructor.GetParameters().Length])
                ).Kind
            )
            .Order()
            .ToList();

        Assert.Equal(ConstantsOf(typeof(DeletionKinds)).Order(), rules);
        Assert.Equal(DeletionKinds.All.Order(), rules);
        Assert.Empty(
            Enum.GetValues<ResourceKind>()
                .Except(
                    rules
                        .Except([DeletionKinds.Project])
                        .Select(kind => ResourceRefs.AccessKinds[kind])
                )
        );
    }

    [Fact]
    public void Every_catalog_kind_and_grain_state_belongs_to_a_rule_or_is_exempt()
    {
        var states = typeof(DeletionGrain)
            .Assembly.GetTypes()
            .SelectMany(type => type.GetConstructors())
            .SelectMany(constructor => constructor.GetParameters())
            .Select(parameter =>
                parameter.GetCustomAttribute<PersistentStateAttribute>()?.StateName
            )
            .OfType<string>();
        var stored = states
            .Union(ConstantsOf(typeof(CatalogKinds)))
            .Except([CatalogKinds.PipelineStatus]);

        var decided = Removed
            .Values.Concat([ClusterWide, Expiring, Permanent])
            .SelectMany(names => names.Split(' '));
        Assert.Equal(decided.Order(), stored.Order());
    }

    private static IEnumerable<string> ConstantsOf(Type type) =>
        type.GetFields().Select(field => (string)field.GetRawConstantValue()!);
}
