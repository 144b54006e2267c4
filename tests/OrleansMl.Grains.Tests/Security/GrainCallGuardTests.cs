using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Services.Security;
using static OrleansMl.Grains.Tests.Security.GuardedCluster;

namespace OrleansMl.Grains.Tests.Security;

/// <summary>Two silos that check calls, and an Orleans client outside them, which comes by their gateways.</summary>
public sealed class GrainCallGuardTests(SharedGuardedCluster shared)
    : IClassFixture<SharedGuardedCluster>
{
    private static CancellationToken Cancel => GrainCluster.Cancel;

    private static async Task RegisterAsync(GrainCluster cluster, string model) =>
        await Hosted(cluster)
            .GetGrain<IModelGrain>(model)
            .RegisterVersionAsync(TestModels.Registration($"c-{model}"), Cancel);

    [Fact]
    public async Task Silos_and_their_grains_call_each_other_as_before()
    {
        var cluster = shared.Cluster;

        // Many names: some of the grains, and of those they call, are on the other silo.
        for (var i = 0; i < 20; i++)
        {
            await RegisterAsync(cluster, $"m{i}");
            var model = Hosted(cluster).GetGrain<IModelGrain>($"m{i}");
            Assert.NotNull(await model.GetVersionAsync(1, Cancel));
        }
    }

    [Fact]
    public async Task An_unauthenticated_caller_may_call_nothing()
    {
        var cluster = shared.Cluster;
        await RegisterAsync(cluster, "m");

        await RejectedAsync(null, () => cluster.Model("m").GetAsync(Cancel));
        await RejectedAsync(null, () => cluster.Pool.GetAsync(Cancel));
        await RejectedAsync(null, () =>
            cluster.Grains.GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key).GetAsync(Cancel)
        );
        await RejectedAsync(null, () =>
            cluster.Grains.GetGrain<IManagementGrain>(0).GetHosts(true, Cancel)
        );
        await RejectedAsync(null, async () =>
        {
            await foreach (var _ in cluster.Run("r").WatchAsync(Cancel)) { }
        });
    }

    [Fact]
    public async Task A_token_allows_what_its_role_permits_and_no_method_without_declared_access()
    {
        var cluster = shared.Cluster;
        await RegisterAsync(cluster, "m");
        var reader = Issue(cluster, AccessRole.Reader);
        var admin = Issue(cluster, AccessRole.Admin);
        var move = new AliasMove
        {
            CommandId = "move",
            Alias = "champion",
            Version = 1,
            By = "somebody else",
        };

        Assert.NotNull(await WithAsync(reader, () => cluster.Model("m").GetAsync(Cancel)));
        var rejected = await RejectedAsync(reader, () =>
            cluster.Model("m").MoveAliasAsync(move, Cancel)
        );
        Assert.Contains("operator", rejected, StringComparison.Ordinal);
        // No role grants access to silo-internal or Orleans system calls.
        Assert.Contains(
            "is not available to clients",
            await RejectedAsync(admin, () =>
                cluster.Grains.GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key).GetAsync(Cancel)
            ),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "is not available to clients",
            await RejectedAsync(admin, () =>
                cluster.Grains.GetGrain<IManagementGrain>(0).GetHosts(true, Cancel)
            ),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_clients_change_is_audited_before_and_after_under_the_tokens_name()
    {
        var cluster = shared.Cluster;
        await RegisterAsync(cluster, "moved");
        var token = Issue(cluster, AccessRole.Operator);
        var move = new AliasMove
        {
            CommandId = "move",
            Alias = "champion",
            Version = 1,
            Reason = "better",
            By = "somebody else",
        };

        var moved = await WithAsync(token, () =>
            cluster.Model("moved").MoveAliasAsync(move, Cancel)
        );
        await RejectedAsync(Issue(cluster, AccessRole.Predictor), () =>
            cluster.Model("moved").MoveAliasAsync(move with { CommandId = "other" }, Cancel)
        );
        var set = await WithAsync(token, () => cluster
                .Grains.GetGrain<IModelServingGrain>("moved")
                .SetAsync(
                    new ServingPolicyChange
                    {
                        CommandId = "set",
                        Policy = new ServingPolicy { Batching = new BatchingPolicy() },
                        By = "somebody else",
                    },
                    Cancel
                ));

        Assert.Equal("shop", moved.History[0].By);
        Assert.Equal("shop", set.ChangedBy);
        var entries = cluster.Audit.Records.Where(entry => entry.Subject == "model/moved").ToList();
        Assert.Equal(
            [
                ("model.alias.move", AuditOutcome.Asked),
                ("model.alias.move", AuditOutcome.Done),
                ("model.alias.move", AuditOutcome.Refused),
                ("model.serving.set", AuditOutcome.Asked),
                ("model.serving.set", AuditOutcome.Done),
            ],
            entries.Select(entry => (entry.Action, entry.Outcome))
        );
        Assert.All(entries, entry => Assert.Equal("shop", entry.Actor));
        Assert.Equal("champion: no version -> version 1: better", entries[1].Detail);
        Assert.Contains("revision 0 -> 1; batching: none -> {", entries[4].Detail);
    }

    [Fact]
    public async Task Without_an_audit_log_a_client_changes_nothing()
    {
        await using var cluster = await StartAsync();
        await RegisterAsync(cluster, "m");
        cluster.Audit.Down = true;

        RequestContext.Set(GrainCallHeaders.Token, Issue(cluster, AccessRole.Operator));
        await Assert.ThrowsAsync<UnavailableException>(() =>
            cluster
                .Model("m")
                .MoveAliasAsync(
                    new AliasMove
                    {
                        CommandId = "move",
                        Alias = "champion",
                        Version = 1,
                    },
                    Cancel
                )
        );
        RequestContext.Clear();

        var model = await Hosted(cluster).GetGrain<IModelGrain>("m").GetAsync(Cancel);
        Assert.Empty(model!.Aliases);
    }

    [Fact]
    public async Task A_predictors_token_reports_only_by_ids_that_some_silo_signed()
    {
        var cluster = shared.Cluster;
        var traffic = cluster.Grains.GetGrain<IModelTrafficGrain>("reported");
        var forged = new PredictionId(1, 1, 1, 1);

        await RejectedAsync(Issue(cluster, AccessRole.Predictor), () =>
            ReportAsync(new() { Key = "7" })
        );
        await RejectedAsync(Issue(cluster, AccessRole.Predictor), () =>
            ReportAsync(new() { Prediction = forged })
        );

        // The model does not exist, which only a permitted call finds out.
        await RequirePermittedAsync(AccessRole.Backend, new() { Key = "7" });
        foreach (var silo in new[] { 0, 1 })
            await RequirePermittedAsync(
                AccessRole.Predictor,
                new()
                {
                    Prediction = Of<PredictionIdSigner>(cluster, silo).Issue("reported", forged),
                }
            );

        Task<FeedbackResult> ReportAsync(OutcomeReport outcome) =>
            traffic.FeedbackAsync(new[] { outcome }, Cancel);

        async Task RequirePermittedAsync(AccessRole role, OutcomeReport outcome)
        {
            var error = await Record.ExceptionAsync(() =>
                WithAsync(Issue(cluster, role), () => ReportAsync(outcome))
            );
            Assert.True(error is NotFoundException or ConflictException, error?.Message);
        }
    }

    [Fact]
    public async Task A_token_limited_to_some_models_allows_only_those()
    {
        var cluster = shared.Cluster;
        await RegisterAsync(cluster, "shop-a");
        await RegisterAsync(cluster, "bank");
        var token = Issue(cluster, AccessRole.Operator, "shop-*");

        Assert.NotNull(await WithAsync(token, () => cluster.Model("shop-a").GetAsync(Cancel)));
        Assert.NotNull(
            await WithAsync(token, () =>
                cluster.Grains.GetGrain<IModelVersionGrain>("shop-a@1").GetAsync(Cancel)
            )
        );
        Assert.Contains(
            "bank",
            await RejectedAsync(token, () => cluster.Model("bank").GetAsync(Cancel)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "all models",
            await RejectedAsync(token, () =>
                cluster.Grains.GetGrain<IFlowGrain>("f").GetAsync(Cancel)
            ),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task An_enumeration_begins_only_with_a_token_that_permits_it()
    {
        var cluster = shared.Cluster;
        RequestContext.Set(GrainCallHeaders.Token, Issue(cluster, AccessRole.Predictor));
        await Assert.ThrowsAsync<AccessRefusedException>(async () =>
        {
            await foreach (var _ in cluster.Run("r").WatchAsync(Cancel)) { }
        });

        RequestContext.Set(GrainCallHeaders.Token, Issue(cluster, AccessRole.Reader));
        // It gets as far as the grain, which has no such run.
        await Assert.ThrowsAsync<NotFoundException>(async () =>
        {
            await foreach (var _ in cluster.Run("r").WatchAsync(Cancel)) { }
        });
        RequestContext.Clear();
    }

    [Fact]
    public async Task Expired_altered_and_foreign_tokens_are_rejected()
    {
        await using var cluster = await StartAsync();
        await RegisterAsync(cluster, "m");
        var good = Issue(cluster, AccessRole.Reader, seconds: 60);
        var other = Issue(cluster, AccessRole.Admin);
        Task Call() => cluster.Model("m").GetAsync(Cancel);
        await WithAsync(good, () => cluster.Model("m").GetAsync(Cancel));

        Assert.Contains(
            "signature",
            await RejectedAsync(
                $"{other[..other.LastIndexOf('.')]}{good[good.LastIndexOf('.')..]}",
                Call
            ),
            StringComparison.Ordinal
        );
        foreach (var bad in new[] { "", "omlt_", "omlt_e30.e30", "omlt_.", "eyJ.a.b", good[..^4] })
            await RejectedAsync(bad, Call);
        Assert.Contains(
            "another",
            await RejectedAsync(Issue(cluster, AccessRole.Reader, clusterId: "another"), Call),
            StringComparison.Ordinal
        );
        cluster.Time.Advance(TimeSpan.FromSeconds(66));
        Assert.Contains("expired", await RejectedAsync(good, Call), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Context_values_written_by_a_client_prove_nothing()
    {
        var cluster = shared.Cluster;
        var proof = Of<ClusterKeyRing>(cluster).Proof!;

        foreach (object forged in new object[] { "k1.AAAA", proof[..^1], proof + " ", 1, "" })
        {
            RequestContext.Set(GrainCallHeaders.Proof, forged);
            await RejectedAsync(null, () => cluster.Pool.GetAsync(Cancel));
        }
    }

    [Fact]
    public async Task Tokens_of_a_rotated_key_stay_valid_until_they_expire_and_then_the_key_is_removed()
    {
        await using var cluster = await StartAsync();
        await RegisterAsync(cluster, "m");
        var old = Issue(cluster, AccessRole.Reader, seconds: 3600);

        var made = await Of<ClusterKeyRotation>(cluster).RotateAsync(Cancel);
        Assert.Equal("k1", Of<ClusterKeyRing>(cluster).Active!.Id);
        cluster.Time.Advance(TimeSpan.FromSeconds(61));
        await RefreshAsync(cluster);
        Assert.Equal(made.Id, Of<ClusterKeyRing>(cluster).Active!.Id);
        Assert.Equal(made.Id, Of<ClusterKeyRing>(cluster, 1).Active!.Id);

        await WithAsync(old, () => cluster.Model("m").GetAsync(Cancel));
        await WithAsync(Issue(cluster, AccessRole.Reader), () =>
            cluster.Model("m").GetAsync(Cancel)
        );
        await RegisterAsync(cluster, "n");
        cluster.Time.Advance(TimeSpan.FromHours(2));
        await RefreshAsync(cluster);
        await RefreshAsync(cluster);
        Assert.Equal([made.Id], Of<ClusterKeyRing>(cluster).Keys.Select(key => key.Id));
        await RejectedAsync(old, () => cluster.Model("m").GetAsync(Cancel));
        Assert.Contains(cluster.Audit.Records, entry =>
            entry is { Action: "cluster.key.retire", Actor: "rule rotation" }
            && entry.Outcome == AuditOutcome.Done
        );
    }

    [Fact]
    public async Task The_key_is_replaced_when_it_is_old()
    {
        // A short age: the fake clock stops at every beat of the silos' timers on its way.
        await using var cluster = await StartAsync(rotationDays: 0.01);

        cluster.Time.Advance(TimeSpan.FromDays(0.011));
        await RefreshAsync(cluster);
        await RefreshAsync(cluster);

        Assert.Equal(2, Of<ClusterKeyRing>(cluster).Keys.Count);
        var entry = Assert.Single(cluster.Audit.Records, entry =>
            entry is { Action: "cluster.key.rotate" } && entry.Outcome == AuditOutcome.Done
        );
        Assert.Equal(("rule rotation", "key k1 -> k2"), (entry.Actor, entry.Detail));
    }

    [Fact]
    public async Task A_revoked_api_key_ends_its_tokens()
    {
        await using var cluster = await StartAsync();
        await RegisterAsync(cluster, "m");
        var ring = Hosted(cluster).GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key);
        await ring.CreateAsync(
            new ApiKeyChange
            {
                CommandId = "create",
                Id = "a",
                Digest = ApiKeyText.Digest("secret"),
                Name = "shop",
                Roles = [AccessRole.Reader],
                Models = ["*"],
            },
            Cancel
        );
        var token = Issue(cluster, AccessRole.Reader, apiKey: "a");
        await WithAsync(token, () => cluster.Model("m").GetAsync(Cancel));

        await ring.RevokeAsync(new ApiKeyChange { CommandId = "revoke", Id = "a" }, Cancel);

        Assert.Contains(
            "revoked",
            await RejectedAsync(token, () => cluster.Model("m").GetAsync(Cancel)),
            StringComparison.Ordinal
        );
    }

    private static async Task RefreshAsync(GrainCluster cluster)
    {
        for (var silo = 0; silo < TwoSilos.Length; silo++)
            await Of<ClusterKeyRotation>(cluster, silo).RefreshAsync(Cancel);
    }
}
