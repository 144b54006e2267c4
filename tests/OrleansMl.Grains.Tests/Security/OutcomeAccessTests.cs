using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Grains.Tests.Security;

public sealed class OutcomeAccessTests
{
    private static readonly PredictionId Unsigned = new(1, 1, 1, 1);

    private readonly PredictionIdSigner _signer = new(
        new(TimeProvider.System, Options.Create(new ClusterTokenOptions()))
    );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_predictor_reports_only_by_signed_ids()
    {
        var own = new OutcomeReport { Prediction = _signer.Issue("m", Unsigned), Row = 2 };
        OutcomeReport[] foreign =
        [
            new() { Key = "order-1" },
            new() { Version = 1, Id = "order-1" },
            own with
            {
                Id = "order-1",
            },
            own with
            {
                Prediction = Unsigned,
            },
            own with
            {
                Prediction = _signer.Issue("other", Unsigned),
            },
        ];

        Assert.Null(await DenyAsync("predictor", [own, own with { Id = $"{own.Prediction}.2" }]));
        foreach (var outcome in foreign)
            Assert.StartsWith("outcomes[1]", await DenyAsync("predictor", [own, outcome]));
        Assert.Null(await DenyAsync("backend", foreign));
        Assert.Null(await DenyAsync("trainer", foreign));
    }

    [Fact]
    public async Task During_an_upgrade_unsigned_ids_pass_but_keys_do_not()
    {
        Assert.Null(
            await DenyAsync("predictor", [new() { Prediction = Unsigned }], isUpgrading: true)
        );
        Assert.NotNull(
            await DenyAsync("predictor", [new() { Key = "order-1" }], isUpgrading: true)
        );
    }

    [Theory]
    [InlineData("predictor", false)]
    [InlineData("other:trainer", false)]
    [InlineData("backend", true)]
    [InlineData(null, true)]
    public void Only_the_keys_of_those_who_may_report_them_are_trusted(
        string? role,
        bool expected
    ) =>
        Assert.Equal(
            expected,
            Create(isUpgrading: false)
                .TrustsKeys(new("m", "") { Grant = role is null ? null : Grant(role) })
        );

    [Fact]
    public void A_stored_owner_can_report_without_naming_the_permission_that_older_silos_do_not_know()
    {
        var grant = AccessGrant.FromRoles("ann", ["developer", "shop:trainer"], ModelPatterns.Any);

        var json = TaskOwner.Of(grant, apiKey: null).ToJson();

        Assert.DoesNotContain("report", json, StringComparison.OrdinalIgnoreCase);
        var restored = TaskOwner.FromJson(json).ToGrant();
        Assert.Equal(
            (grant.Unqualified, grant.In("shop")),
            (restored.Unqualified, restored.In("shop"))
        );
    }

    private static AccessGrant Grant(string role) =>
        AccessGrant.FromRoles("caller", [role], ModelPatterns.Any);

    private OutcomeAccess Create(bool isUpgrading) =>
        new(new(ProjectTable.Empty), _signer, new FixedUpgrade(isUpgrading));

    private ValueTask<string?> DenyAsync(
        string role,
        OutcomeReport[] outcomes,
        bool isUpgrading = false
    ) => Create(isUpgrading).FindDenialAsync(Grant(role), "m", outcomes, Token);
}
