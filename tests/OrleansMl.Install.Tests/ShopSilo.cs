using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansMl.Install.Tests;

/// <summary>One process of an application with a silo, such as ShopApp.cs.txt. The application is named after its folder.</summary>
internal sealed partial class ShopSilo : IDisposable
{
    public static readonly string Key = RandomNumberGenerator.GetHexString(64, lowercase: true);

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static int _portsTried;

    private readonly ConcurrentQueue<string?> _log = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        Timeout = Limit,
    };
    private readonly Process _process;

    public ShopSilo(string folder, ShopSilo? primary, params string[] settings)
    {
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key)));
        string[] arguments =
        [
            $"out/{Path.GetFileName(folder)}.dll",
            "--environment=Development",
            $"--urls={Url}",
            $"--Silo:Port={SiloPort}",
            $"--Silo:Gateway={FindFreePort()}",
            $"--Silo:Primary={(primary ?? this).SiloPort}",
            "--Logging:LogLevel:Default=Warning",
            $"--OrleansMl:Security:ApiKeys=root:{digest}",
            "--OrleansMl:Reports:Automatic=false",
            .. settings,
        ];

        _process = Process.Start(
            new ProcessStartInfo("dotnet", arguments)
            {
                WorkingDirectory = folder,
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        _process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Url { get; } = $"http://127.0.0.1:{FindFreePort()}";

    public int SiloPort { get; } = FindFreePort();

    public IEnumerable<string> Log => _log.OfType<string>();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // Below the ephemeral range, so that no outgoing connection takes the port before the process binds it.
    public static int FindFreePort()
    {
        while (true)
        {
            var port = 9_300 + Interlocked.Increment(ref _portsTried);
            using var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
                // In use.
            }
        }
    }

    /// <summary>Sends a request such as <c>GET /path</c>, and returns the status code followed by the redirect or the body.</summary>
    public async Task<string> SendAsync(
        string line,
        bool withKey = true,
        string? json = null,
        string? key = null
    )
    {
        var parts = line.Split(' ');
        using var request = new HttpRequestMessage(new(parts[0]), Url + parts[1]);
        if (json is not null)
            request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        if (withKey)
            request.Headers.Add("X-Api-Key", key ?? Key);

        using var response = await _http.SendAsync(request, Cancel);
        return $"{response.StatusCode:D} {response.Headers.Location?.OriginalString ?? await response.Content.ReadAsStringAsync(Cancel)}";
    }

    public async Task SignInAsync()
    {
        const string Path = "/team/ml/console/sign-in";
        var token = FormToken().Match(await SendAsync($"GET {Path}")).Value;
        using var form = new FormUrlEncodedContent([
            new("key", Key),
            new("__RequestVerificationToken", token),
        ]);

        using var response = await _http.PostAsync(new Uri(Url + Path), form, Cancel);
        Assert.StartsWith("/team/ml/console", response.Headers.Location?.OriginalString);
    }

    /// <summary>Repeats a request until its response contains a text.</summary>
    public async Task<string> WaitForAsync(string line, string expected, string? json = null)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            string response;
            try
            {
                response = await SendAsync(line, json: json);
            }
            catch (HttpRequestException error)
            {
                response = error.Message;
            }

            if (response.Contains(expected, StringComparison.Ordinal))
                return response;
            if (_process.HasExited || waited.Elapsed > Limit)
                Assert.Fail($"{line}: {response}\n{string.Join('\n', _log.TakeLast(100))}");
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, Cancel);
        }
    }

    /// <summary>Waits for the process to exit, and returns its output.</summary>
    public async Task<string> WaitForExitAsync()
    {
        await _process.WaitForExitAsync(Cancel).WaitAsync(Limit, Cancel);
        return string.Join('\n', _log);
    }

    /// <summary>Shuts the process down, as a deployment does.</summary>
    public async Task StopAsync()
    {
        await Shell.CheckAsync("bash", "-c", $"kill -TERM {_process.Id}");
        await WaitForExitAsync();
    }

    public void Kill()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
        _http.Dispose();
    }

    [GeneratedRegex("""(?<=Token" value=")[^"]+""")]
    private static partial Regex FormToken();
}
