using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Storage.Tests.Artifacts;

/// <summary>
/// Gives keys for web identity tokens, as the token service does to pods with a role. Follows "AssumeRoleWithWebIdentity"
/// (https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRoleWithWebIdentity.html).
/// </summary>
internal sealed class FakeSts : IAsyncDisposable
{
    private readonly WebApplication _app;

    private FakeSts(WebApplication app) => _app = app;

    public string Address => _app.Urls.Single();

    public static async Task<FakeSts> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        app.MapPost("/", AnswerAsync);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return new FakeSts(app);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    /// <summary>Issues an access key that encodes the token and role, and expires within the SDK's refresh window.</summary>
    private static async Task AnswerAsync(HttpContext context)
    {
        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        if (
            form["Action"] != "AssumeRoleWithWebIdentity"
            || form["Version"] != "2011-06-15"
            || form["RoleSessionName"].Count != 1
        )
        {
            context.Response.StatusCode = 400;
            return;
        }
        var key = $"ASIA{form["WebIdentityToken"]}{form["RoleArn"].ToString().Split('/')[^1]}";
        var end = TimeProvider.System.GetUtcNow().AddMinutes(1);
        context.Response.ContentType = "text/xml";
        await context.Response.WriteAsync(
            $"""
            <AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
              <AssumeRoleWithWebIdentityResult>
                <SubjectFromWebIdentityToken>system:serviceaccount:oml:oml</SubjectFromWebIdentityToken>
                <Audience>sts.amazonaws.com</Audience>
                <AssumedRoleUser>
                  <Arn>arn:aws:sts::123456789012:assumed-role/oml/oml</Arn>
                  <AssumedRoleId>AROACLKWSDQRAOEXAMPLE:oml</AssumedRoleId>
                </AssumedRoleUser>
                <Credentials>
                  <SessionToken>session</SessionToken>
                  <SecretAccessKey>secret</SecretAccessKey>
                  <Expiration>{end:yyyy-MM-ddTHH:mm:ssZ}</Expiration>
                  <AccessKeyId>{key}</AccessKeyId>
                </Credentials>
                <Provider>https://oidc.example/id/1</Provider>
              </AssumeRoleWithWebIdentityResult>
              <ResponseMetadata><RequestId>1</RequestId></ResponseMetadata>
            </AssumeRoleWithWebIdentityResponse>
            """,
            context.RequestAborted
        );
    }
}
