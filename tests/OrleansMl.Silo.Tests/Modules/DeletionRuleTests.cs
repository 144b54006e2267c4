using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Operations;

namespace OrleansMl.Silo.Tests.Modules;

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
        var rules = CreateRules().Select(rule => rule.Kind).Order().ToList();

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
    public void A_projects_resources_are_deleted_before_those_that_they_may_use() =>
        Assert.Equal(
            "project flow schedule task federated-job job run labeling feature-view model dataset topic tracked-run experiment",
            string.Join(' ', DeletionOrder.Sort(CreateRules()).Select(rule => rule.Kind))
        );

    [Fact]
    public void Every_catalog_kind_and_grain_state_belongs_to_a_rule_or_is_exempt()
    {
        var states = Registrations()
            .Select(service => service.IsKeyedService ? null : service.ImplementationInstance)
            .OfType<OwnAssemblies.Entry>()
            .SelectMany(entry => entry.Assembly.GetTypes())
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

    private static IServiceCollection Registrations()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.UseOrleans(silo => silo.AddOrleansMl());
        return builder.Services;
    }

    // A rule only stores its dependencies, so it needs none to name its kind.
    private static IEnumerable<DeletionRule> CreateRules() =>
        from service in Registrations()
        where service.ServiceType == typeof(DeletionRule)
        let constructor = service.ImplementationType!.GetConstructors().Single()
        select (DeletionRule)constructor.Invoke(new object?[constructor.GetParameters().Length]);

    private static IEnumerable<string> ConstantsOf(Type type) =>
        type.GetFields().Select(field => (string)field.GetRawConstantValue()!);
}
