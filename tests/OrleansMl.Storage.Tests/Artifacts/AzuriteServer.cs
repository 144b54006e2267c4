using System.Buffers.Text;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs;
using OrleansMl.Storage.Tests.Artifacts;
using OrleansMl.Storage.Tests.Entra;
using OrleansMl.Storage.Tests.Operations;

[assembly: AssemblyFixture(typeof(AzuriteServer))]

namespace OrleansMl.Storage.Tests.Artifacts;

/// <summary>
/// Microsoft's Blob Storage emulator, started on the first use and ended with the test run. It requires HTTPS, and checks the audience
/// and lifetime of tokens, but not their signature.
/// </summary>
public sealed class AzuriteServer : IAsyncDisposable
{
    private readonly string _folder = Path.Combine(
        Path.GetTempPath(),
        $"oml-azurite-{Guid.NewGuid():N}"
    );
    private readonly Lazy<Task<(Process Process, Uri Account, HttpClient Http)>> _started;

    public AzuriteServer() => _started = new(StartAsync);

    public async Task<BlobServiceClient> ConnectAsync(TimeSpan tokenLifetime)
    {
        var (_, account, http) = await _started.Value;
        return new BlobServiceClient(
            account,
            new TestCredential(scope => Issue(scope, tokenLifetime)),
            new BlobClientOptions { Transport = new HttpClientTransport(http) }
        );
    }

    public async Task<BlobContainerClient> CreateContainerAsync()
    {
        var account = await ConnectAsync(TimeSpan.FromHours(1));
        var container = account.GetBlobContainerClient($"{Guid.NewGuid():N}");
        await container.CreateAsync(cancellationToken: TestContext.Current.CancellationToken);
        return container;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_started.IsValueCreated || !_started.Value.IsCompletedSuccessfully)
            return;

        var (process, _, http) = await _started.Value;
        http.Dispose();
        process.Kill();
        await process.WaitForExitAsync(CancellationToken.None);
        process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static AccessToken Issue(string scope, TimeSpan lifetime)
    {
        var expiry = TimeProvider.System.GetUtcNow() + lifetime;
        var claims = new
        {
            aud = scope.Replace(".default", "", StringComparison.Ordinal).TrimEnd('/'),
            iss = "https://sts.windows.net/test/",
            iat = 0,
            nbf = 0,
            exp = expiry.ToUnixTimeSeconds(),
        };
        return new AccessToken($"{Encode(new { alg = "none" })}.{Encode(claims)}.", expiry);

        static string Encode(object part) =>
            Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));
    }

    private async Task<(Process, Uri, HttpClient)> StartAsync()
    {
        var script = await TestScript.RunAsync("azurite");
        Directory.CreateDirectory(_folder);
        var handler = await CreateCertificateAsync();

        const string Options =
            "--disableTelemetry --silent --skipApiVersionCheck --inMemoryPersistence --oauth basic --cert cert.pem --key key.pem --blobHost 127.0.0.1 --blobPort 0";
        var process = Process.Start(
            new ProcessStartInfo("node", [script, .. Options.Split(' ')])
            {
                WorkingDirectory = _folder,
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        while (await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            if (line.Split("listens on ") is [_, var address])
                return (process, new Uri($"{address}/devstoreaccount1"), new HttpClient(handler));
        }
        throw new InvalidOperationException("Azurite ended before it listened.");
    }

    /// <summary>Writes the server's certificate, and returns a handler that trusts only it.</summary>
    private async Task<SocketsHttpHandler> CreateCertificateAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=azurite", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));

        await File.WriteAllTextAsync(
            Path.Combine(_folder, "cert.pem"),
            certificate.ExportCertificatePem(),
            CancellationToken.None
        );
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "key.pem"),
            key.ExportPkcs8PrivateKeyPem(),
            CancellationToken.None
        );
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { certificate },
        };
        return new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trust } };
    }
}
