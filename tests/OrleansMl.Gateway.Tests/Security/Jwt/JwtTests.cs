using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security.Jwt;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Security.Jwt;

/// <summary>Tokens of an identity provider on loopback, over HTTP.</summary>
public sealed class JwtTests(GatewayCluster cluster)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private Task<TestGateway> StartAsync(
        TestIssuer issuer,
        Action<JwtIssuerOptions>? configure = null,
        TimeProvider? time = null
    )
    {
        cluster.World.Models["jwt-m"] = new ModelSnapshot
        {
            Name = "jwt-m",
            LatestVersion = 1,
            Aliases = new Dictionary<string, int>(),
        };
        var options = new JwtIssuerOptions { Authority = issuer.Url, Audiences = ["oml"] };
        configure?.Invoke(options);
        return TestGateway.StartAsync(
            cluster,
            secure: security =>
            {
                security.Jwt.Issuers["corp"] = options;
                security.Jwt.RetrySeconds = 1;
            },
            time: time
        );
    }

    private static async Task<(HttpStatusCode Status, string Challenge, string Body)> AskAsync(
        TestGateway gateway,
        string token,
        string path = "/v2/models/jwt-m"
    )
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var response = await gateway.Http.SendAsync(request, Token);
        var body = await response.Content.ReadAsStringAsync(Token);
        return (
            response.StatusCode,
            response.Headers.WwwAuthenticate.ToString(),
            response.IsSuccessStatusCode
                ? body
                : JsonSerializer.Deserialize<ApiError>(body, ContractsJson.Options)!.Error
        );
    }

    private static async Task AssertRejectedAsync(TestGateway gateway, string token, string why)
    {
        var (status, challenge, body) = await AskAsync(gateway, token);
        Assert.True(status == HttpStatusCode.Unauthorized, $"{status}: {body}");
        Assert.Contains(why, body, StringComparison.Ordinal);
        Assert.StartsWith(
            "Bearer realm=\"orleansml\", error=\"invalid_token\"",
            challenge,
            StringComparison.Ordinal
        );
    }

    private static async Task AssertTakenAsync(TestGateway gateway, string token)
    {
        var (status, _, body) = await AskAsync(gateway, token);
        Assert.True(status is HttpStatusCode.OK or HttpStatusCode.NotFound, $"{status}: {body}");
    }

    [Fact]
    public async Task A_valid_RSA_or_EC_token_is_accepted_with_its_roles()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddRsa("r1");
        issuer.AddEc("e1");
        await using var gateway = await StartAsync(issuer);

        await AssertTakenAsync(gateway, issuer.Sign("r1", issuer.Claims()));
        await AssertTakenAsync(
            gateway,
            issuer.Sign("e1", issuer.Claims(("aud", new[] { "other", "oml" })))
        );
        var (status, challenge, body) = await AskAsync(
            gateway,
            issuer.Sign("r1", issuer.Claims()),
            "/api/v1/keys"
        );

        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Contains("corp/alice", body, StringComparison.Ordinal);
        Assert.Contains("error=\"insufficient_scope\"", challenge, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_without_credentials_gets_instructions_for_sending_them()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        await using var gateway = await StartAsync(issuer);

        using var response = await gateway.Http.GetAsync("/v2/models/jwt-m", Token);

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Equal("Bearer realm=\"orleansml\"", response.Headers.WwwAuthenticate.ToString());
    }

    [Fact]
    public async Task Wrong_claims_are_rejected_each_by_its_reason()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        await using var gateway = await StartAsync(issuer);
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

        async Task Rejected(string why, params (string, object)[] claims) =>
            await AssertRejectedAsync(gateway, issuer.Sign("e1", issuer.Claims(claims)), why);

        await Rejected("expired at", ("exp", now - 100), ("nbf", now - 200));
        await Rejected("is not valid before", ("nbf", now + 300));
        await Rejected("audience is 'another'", ("aud", "another"));
        await Rejected("issuer (iss)", ("iss", "https://evil.example"));
        await Rejected("no string claim 'sub'", ("sub", ""));
        var endless = issuer.Claims();
        endless.Remove("exp");
        await AssertRejectedAsync(gateway, issuer.Sign("e1", endless), "no expiry");
        var anywhere = issuer.Claims();
        anywhere.Remove("aud");
        await AssertRejectedAsync(gateway, issuer.Sign("e1", anywhere), "token");
    }

    [Fact]
    public async Task Forged_tokens_are_rejected()
    {
        await using var issuer = await TestIssuer.StartAsync();
        await using var anonymous = await TestIssuer.StartAsync();
        issuer.AddRsa("r1");
        anonymous.AddRsa("r1");
        await using var gateway = await StartAsync(issuer);
        var good = issuer.Sign("r1", issuer.Claims());
        await AssertTakenAsync(gateway, good);

        await AssertRejectedAsync(gateway, TestIssuer.Unsigned(issuer.Claims()), "token");
        await AssertRejectedAsync(gateway, good[..(good.LastIndexOf('.') + 1)], "token");
        await AssertRejectedAsync(gateway, issuer.Confused("r1", issuer.Claims(), pem: true), "");
        await AssertRejectedAsync(gateway, issuer.Confused("r1", issuer.Claims(), pem: false), "");
        await AssertRejectedAsync(
            gateway,
            anonymous.Sign("r1", issuer.Claims()),
            "signature is invalid"
        );
        var parts = good.Split('.');
        var admin = issuer.Sign("r1", issuer.Claims(("roles", new[] { "admin" }))).Split('.');
        await AssertRejectedAsync(
            gateway,
            $"{parts[0]}.{admin[1]}.{parts[2]}",
            "signature is invalid"
        );
        await AssertRejectedAsync(gateway, "a.b.c", "is malformed");
        await AssertRejectedAsync(
            gateway,
            $"{good[..40]}{new string('A', 20_000)}.b.c",
            "the maximum is"
        );
    }

    [Fact]
    public async Task Token_headers_are_not_followed_and_other_kinds_of_tokens_are_rejected()
    {
        await using var issuer = await TestIssuer.StartAsync();
        await using var anonymous = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        anonymous.AddEc("s1");
        await using var gateway = await StartAsync(issuer);
        await AssertTakenAsync(gateway, issuer.Sign("e1", issuer.Claims()));

        await AssertRejectedAsync(
            gateway,
            anonymous.Sign(
                "s1",
                issuer.Claims(),
                ("jku", $"{anonymous.Url}/keys"),
                ("x5u", $"{anonymous.Url}/keys")
            ),
            "does not publish"
        );
        await AssertRejectedAsync(
            gateway,
            anonymous.Sign("s1", issuer.Claims(), ("kid", "../../etc/passwd")),
            "does not publish"
        );
        await AssertRejectedAsync(
            gateway,
            issuer.Sign("e1", issuer.Claims(), ("typ", "logout+jwt")),
            "logout+jwt"
        );
        await AssertRejectedAsync(
            gateway,
            issuer.Sign("e1", issuer.Claims(), ("crit", new[] { "b64" })),
            "crit"
        );

        Assert.Empty(anonymous.Asked);
    }

    [Fact]
    public async Task A_new_key_is_found_by_its_first_token_and_a_removed_one_stops_working()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        await using var gateway = await StartAsync(issuer, time: time);
        var old = issuer.Sign("e1", issuer.Claims());
        await AssertTakenAsync(gateway, old);

        issuer.AddEc("e2");
        var young = issuer.Sign("e2", issuer.Claims());
        time.Advance(TimeSpan.FromSeconds(2));
        await AssertTakenAsync(gateway, young);

        issuer.Remove("e1");
        time.Advance(TimeSpan.FromSeconds(2));
        // An unknown key makes the gateway read again, as its timer does.
        issuer.AddEc("e3");
        await AssertTakenAsync(gateway, issuer.Sign("e3", issuer.Claims()));
        await AssertRejectedAsync(gateway, old, "does not publish");
        await AssertTakenAsync(gateway, young);
    }

    [Fact]
    public async Task Unknown_keys_do_not_make_the_gateway_refresh_constantly()
    {
        await using var issuer = await TestIssuer.StartAsync();
        await using var anonymous = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        anonymous.AddEc("s1");
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        await using var gateway = await StartAsync(issuer, time: time);
        await AssertTakenAsync(gateway, issuer.Sign("e1", issuer.Claims()));
        var before = issuer.Reads;

        for (var i = 0; i < 20; i++)
            await AssertRejectedAsync(
                gateway,
                anonymous.Sign("s1", issuer.Claims(("jti", $"{i}"))),
                "does not publish"
            );

        Assert.True(issuer.Reads - before <= 1, $"{issuer.Reads - before} readings");
    }

    [Fact]
    public async Task Unreadable_keys_are_trusted_for_a_while_and_then_give_503()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        await using var gateway = await StartAsync(issuer, time: time);
        var token = issuer.Sign(
            "e1",
            issuer.Claims(("exp", time.GetUtcNow().AddHours(9).ToUnixTimeSeconds()))
        );
        await AssertTakenAsync(gateway, token);

        issuer.Down = true;
        time.Advance(TimeSpan.FromMinutes(30));
        await AssertTakenAsync(gateway, token);
        time.Advance(TimeSpan.FromMinutes(60));
        var (status, _, _) = await AskAsync(gateway, token);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
    }

    [Fact]
    public async Task An_issuer_that_describes_another_or_points_elsewhere_is_not_trusted()
    {
        foreach (
            var change in new Action<TestIssuer>[]
            {
                issuer => issuer.ClaimedIssuer = "https://evil.example",
                issuer => issuer.ClaimedKeys = "http://evil.example/keys",
                issuer => issuer.ClaimedKeys = "file:///etc/passwd",
            }
        )
        {
            await using var issuer = await TestIssuer.StartAsync();
            issuer.AddEc("e1");
            change(issuer);
            await using var gateway = await StartAsync(issuer);

            var (status, _, _) = await AskAsync(gateway, issuer.Sign("e1", issuer.Claims()));

            Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        }
    }

    [Fact]
    public async Task Weak_keys_and_shared_secrets_are_not_accepted_as_keys()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddRsa("weak", 1024);
        issuer.AddEc("e1");
        await using var gateway = await StartAsync(issuer);

        await AssertTakenAsync(gateway, issuer.Sign("e1", issuer.Claims()));
        await AssertRejectedAsync(
            gateway,
            issuer.Sign("weak", issuer.Claims()),
            "does not publish"
        );
        Assert.Throws<InvalidDataException>(() =>
            IssuerKeyReader.Read("""{"keys":[{"kty":"oct","k":"c2VjcmV0","kid":"s"}]}""")
        );
        Assert.Throws<InvalidDataException>(() => IssuerKeyReader.Read("no JSON"));
    }

    [Fact]
    public async Task Claims_become_roles_and_models_as_configured()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        await using var gateway = await StartAsync(issuer, options =>
        {
            options.RoleClaim = "realm_access.roles";
            options.Roles["ml-ops"] = "operator";
            options.ModelsClaim = "models";
            options.Models = ["jwt-*"];
            options.NameClaim = "preferred_username";
        });
        var groups = new Dictionary<string, object> { ["roles"] = new[] { "ml-ops", "admin" } };

        string Sign(object? models) =>
            issuer.Sign(
                "e1",
                issuer.Claims([
                    ("realm_access", groups),
                    ("preferred_username", "bob\u0007"),
                    .. models is null ? [] : new (string, object)[] { ("models", models) },
                ])
            );

        var (allowed, _, _) = await AskAsync(gateway, Sign("jwt-m x"), "/api/v1/models/jwt-m");
        var (unmapped, _, body) = await AskAsync(gateway, Sign("jwt-m"), "/api/v1/keys");
        var (beyond, _, _) = await AskAsync(gateway, Sign("*"), "/api/v1/models/jwt-m");
        var (none, _, _) = await AskAsync(gateway, Sign(null), "/api/v1/models/jwt-m");

        Assert.Equal(HttpStatusCode.OK, allowed);
        Assert.Equal(HttpStatusCode.Forbidden, unmapped);
        Assert.Contains("corp/bob?", body, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Forbidden, beyond);
        Assert.Equal(HttpStatusCode.Forbidden, none);
    }

    [Fact]
    public async Task Keys_can_come_from_a_file_together_with_API_keys_and_a_second_issuer()
    {
        await using var issuer = await TestIssuer.StartAsync();
        await using var second = await TestIssuer.StartAsync();
        issuer.AddRsa("r1");
        second.AddEc("e1");
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, issuer.KeySet(), Token);
        await using var gateway = await TestGateway.StartAsync(cluster, secure: security =>
        {
            security.Jwt.Issuers["file"] = new JwtIssuerOptions
            {
                KeysFile = file,
                Issuer = issuer.Url,
                Audiences = ["oml"],
            };
            security.Jwt.Issuers["second"] = new JwtIssuerOptions
            {
                Authority = second.Url,
                Audiences = ["oml"],
            };
        });

        await AssertTakenAsync(gateway, issuer.Sign("r1", issuer.Claims()));
        await AssertTakenAsync(gateway, second.Sign("e1", second.Claims()));
        // One issuer's key is not valid for another.
        await AssertRejectedAsync(gateway, second.Sign("e1", issuer.Claims()), "does not publish");
        Assert.Empty(issuer.Asked);
        File.Delete(file);
    }

    [Theory]
    [InlineData("HS256")]
    [InlineData("none")]
    public void Algorithms_that_let_anyone_sign_cannot_be_configured(string algorithm)
    {
        var options = new JwtIssuerOptions
        {
            Authority = "https://idp.example",
            Audiences = ["oml"],
            Algorithms = [algorithm],
        };

        Assert.Contains(
            algorithm,
            Assert.Single(options.Problems("corp")),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_issuer_needs_an_audience_and_a_secure_address()
    {
        var options = new JwtIssuerOptions { Authority = "http://idp.example" };

        var problems = string.Join('\n', options.Problems("Corp!"));

        Assert.Contains("Audiences", problems, StringComparison.Ordinal);
        Assert.Contains("https", problems, StringComparison.Ordinal);
        Assert.Contains("Corp!", problems, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_caller_gets_a_cluster_token_with_no_more_permissions()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        await using var gateway = await StartAsync(issuer);
        gateway.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Bearer",
            issuer.Sign(
                "e1",
                issuer.Claims(
                    ("roles", "trainer"),
                    ("exp", TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 200)
                )
            )
        );

        var whole = await gateway.SendAsync<ClusterTokenResponse>(
            HttpMethod.Post,
            "/api/v1/cluster-tokens",
            TestGateway.Json("{}"),
            201
        );
        var part = await gateway.SendAsync<ClusterTokenResponse>(
            HttpMethod.Post,
            "/api/v1/cluster-tokens",
            TestGateway.Json("""{"roles":["predictor"],"models":["m-*"],"lifetimeSeconds":60}"""),
            201
        );
        await gateway.RejectedAsync(
            HttpMethod.Post,
            "/api/v1/cluster-tokens",
            TestGateway.Json("""{"roles":["admin"]}"""),
            403,
            "forbidden"
        );
        await gateway.RejectedAsync(
            HttpMethod.Post,
            "/api/v1/cluster-tokens",
            TestGateway.Json("""{"lifetimeSeconds":100000}"""),
            400,
            "invalid_request"
        );
        await gateway.RejectedAsync(
            HttpMethod.Post,
            "/api/v1/cluster-tokens/key/rotate",
            null,
            403,
            "forbidden"
        );

        Assert.Equal("corp/alice", whole.Subject);
        // The issuer's clock may differ by a minute.
        Assert.InRange(whole.ExpiresInSeconds, 0, 260);
        Assert.Equal("read, predict, train, report", whole.Permissions);
        Assert.Equal("predict", part.Permissions);
        Assert.Equal(["m-*"], part.Models);
        Assert.Equal(60, part.ExpiresInSeconds);
    }
}
