using System.Net;
using AngleSharp.Dom;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Security;

namespace OrleansMl.Console.Tests.Keys;

public sealed class KeySweep(SweepSite site, Browser browser)
    : PageSweep<KeySweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [new("keys?q=.mobile", "creator"), new("keys/new"), new("keys/{key}/revoke")];

    // The creator's name may come from an identity provider, so it can be any text.
    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var id = project.Values["key"] = ApiKeyText.NewId();
        var change = new ApiKeyChange
        {
            CommandId = id,
            Id = id,
            Digest = ApiKeyText.Digest(ApiKeyText.NewKey(id)),
            Name = $"{project}.mobile",
            ProjectRoles = new Dictionary<string, IReadOnlyList<AccessRole>>
            {
                [project.Name] = [AccessRole.Predictor],
            },
            Models = [$"{project}.*"],
            Limits = new LimitPolicy { RequestsPerSecond = 5, RequestsPerDay = 1_000 },
            By = project.Hostile("creator"),
        };
        await project
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key)
            .CreateAsync(change, Token);
    }

    [Fact]
    public async Task A_key_is_listed_with_its_roles_models_and_limits() =>
        Assert.Contains(
            "active never expires shop:predictor only the models shop.* 0% 0 of 1,000 requests today 5 requests/s",
            (await Site.Viewer.OpenAsync("keys?q=.mobile")).RowWith("shop.mobile")
        );

    [Fact]
    public async Task A_new_keys_secret_is_shown_once_and_works_until_the_key_is_revoked()
    {
        var form = await Site.Viewer.OpenAsync("keys/new");
        Dictionary<string, string> values = new()
        {
            ["name"] = "shop.ci",
            ["project"] = "shop",
            ["role"] = "reader",
            ["days"] = "3",
        };

        var secret = (await Site.Viewer.SubmitAsync(form, "keys/new", values))
            .QuerySelector("pre")!
            .TextContent;
        var repeated = await Site.Viewer.SubmitAsync(form, "keys/new", values);
        var list = await Site.Viewer.OpenAsync("keys?q=shop.ci");
        var audit = await Site.Viewer.OpenAsync("audit?action=key.");

        Assert.Contains("already submitted", repeated.Words());
        Assert.Contains("expires soon", Assert.Single(list.QuerySelectorAll("tbody tr")).Words());
        Assert.Contains("key.create key shop.ci done", audit.RowWith("key shop.ci"));
        Assert.All<IElement>([repeated, list, audit], page =>
            Assert.DoesNotContain(secret, page.OuterHtml)
        );
        Assert.DoesNotContain(ApiKeyText.Digest(secret), list.OuterHtml);

        var holder = await Site.SignInAsync(secret);
        await holder.OpenAsync("keys", HttpStatusCode.Forbidden);
        await holder.OpenAsync("audit", HttpStatusCode.Forbidden);
        var confirmation = await Site.Viewer.OpenAsync(
            list.QuerySelector("a[href$='/revoke']")!.GetAttribute("href")!
        );
        await Site.Viewer.SubmitAsync(confirmation, "/revoke");

        Assert.Contains("Sign in", (await holder.OpenAsync("topics")).Words());
        Assert.Contains(
            "revoked",
            (await Site.Viewer.OpenAsync("keys?q=shop.ci&revoked=true")).RowWith("shop.ci")
        );
    }

    [Theory]
    [InlineData("project", "default", HttpStatusCode.Forbidden)]
    [InlineData("project", "*", HttpStatusCode.Forbidden)]
    [InlineData("quota", "5", HttpStatusCode.Forbidden)]
    [InlineData("days", "<b x-hostile>soon", HttpStatusCode.BadRequest)]
    [InlineData("name", "shop.mobile", HttpStatusCode.Conflict)]
    public async Task A_rejected_form_keeps_its_values_and_creates_nothing(
        string field,
        string value,
        HttpStatusCode status
    )
    {
        Dictionary<string, string> values = new()
        {
            ["name"] = "shop.rejected",
            ["project"] = "shop",
            ["role"] = "admin",
            [field] = value,
        };

        var form = await Site.Viewer.SubmitAsync(
            await Site.Viewer.OpenAsync("keys/new"),
            "keys/new",
            values,
            status
        );

        Assert.StartsWith("The key was not created.", form.QuerySelector("[role=alert]")!.Words());
        Assert.Equal(values["name"], form.QuerySelector("#name")!.GetAttribute("value"));
        Assert.Empty(form.Owner!.QuerySelectorAll($"[{PageMarkup.InjectedAttribute}]"));
        Assert.Empty(
            (await Site.Root.OpenAsync("keys?q=shop.rejected")).QuerySelectorAll("tbody tr")
        );
    }
}
