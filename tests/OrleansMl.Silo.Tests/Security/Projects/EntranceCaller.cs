using System.Net;
using System.Net.Http.Headers;
using System.Reflection;
using System.Text;
using Orleans;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Services.Limits;
using OrleansMl.Services.Security;

namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>Calls entrances with one key and its cluster token. Any outcome other than a denial counts as allowed.</summary>
internal sealed class EntranceCaller(ProjectSilo silo, string key, string token)
{
    public static IReadOnlyDictionary<string, MethodInfo> GrainMethods { get; } =
        typeof(ResourceName)
            .Assembly.GetTypes()
            .Append(typeof(IApiKeyRingGrain))
            .Append(typeof(ILimitGrain))
            .Where(type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)))
            .SelectMany(type => type.GetMethods())
            .ToDictionary(method => $"{method.DeclaringType!.Name}.{method.Name}");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<EntranceCaller> CreateAsync(ProjectSilo silo, string key)
    {
        using var client = silo.ClientOf(key);
        var issued = await client.Tokens.IssueAsync(new ClusterTokenRequest(), Token);
        return new(silo, key, issued.Token);
    }

    /// <summary>Returns whether the call was allowed, and its outcome for a failure message.</summary>
    public async Task<(bool IsAllowed, string Outcome)> CallAsync(Entrance entrance, string name)
    {
        if (entrance.IsGrain)
            return await CallAsync(
                GrainMethods[entrance.Name],
                Fill(entrance.Address ?? "$"),
                name
            );

        var (method, route) = (entrance.Name.Split(' ')[0], entrance.Name.Split(' ')[1]);
        if (route.Split('/')[1].Contains('.', StringComparison.Ordinal))
            return await CallGrpcAsync(route, name);

        var parameters = 0;
        var segments = route
            .Split('/')
            .Select(segment => segment.StartsWith('{') ? NextParameter() : segment);
        var url = new Uri(silo.Silo.Http, Fill(entrance.Address ?? string.Join('/', segments)));
        using var request = new HttpRequestMessage(new HttpMethod(method), url);
        request.Headers.Authorization = new("Bearer", key);
        if (method is "POST" or "PUT")
            request.Content = new StringContent(Fill(entrance.Body ?? "?"), ContentTypeOf(route));
        using var response = await silo.Http.SendAsync(request, Token);
        var text = await response.Content.ReadAsStringAsync(Token);

        // A denial by the policy names the caller; other 403s, such as for a disabled feature, do not.
        var isDenied =
            response.StatusCode == HttpStatusCode.Forbidden
            && response.Headers.WwwAuthenticate.Count > 0;
        return (!isDenied, $"{(int)response.StatusCode} {text[..Math.Min(text.Length, 200)]}");

        string NextParameter() => parameters++ == 0 ? "$" : "1";

        string Fill(string template) =>
            template
                .Replace("$", name, StringComparison.Ordinal)
                .Replace("%", name.Split('.')[0], StringComparison.Ordinal);
    }

    public async Task<(bool IsAllowed, string Outcome)> CallAsync(
        MethodInfo method,
        string grainKey,
        string name
    )
    {
        RequestContext.Set(GrainCallHeaders.Token, token);
        var grain = silo.Grains.GetGrain(method.DeclaringType!, grainKey);
        var arguments = method.GetParameters().Select(each => Argument(each.ParameterType, name));
        try
        {
            var call = method.Invoke(grain, [.. arguments]);
            if (call is IAsyncEnumerable<object> events)
                await events.AnyAsync(Token);
            else
                await (Task)call!;
            return (true, "returned");
        }
        catch (Exception error)
        {
            return (error is not AccessRefusedException, error.Message);
        }
    }

    private static MediaTypeHeaderValue ContentTypeOf(string route) =>
        new(
            route.EndsWith("/import", StringComparison.Ordinal)
            || route.EndsWith("/import/check", StringComparison.Ordinal)
            || route.EndsWith("/file", StringComparison.Ordinal)
                ? "multipart/form-data"
                : "application/json"
        );

    private static object? Argument(Type type, string name) =>
        type.Name switch
        {
            nameof(String) => "",
            nameof(CatalogRequest) => new CatalogRequest { Kind = CatalogKind.Datasets },
            nameof(TrainingRunId) => new TrainingRunId(name),
            nameof(FeatureRequest) => new FeatureRequest { Features = [$"{name}:f"], Rows = [] },
            _ => type.IsValueType ? Activator.CreateInstance(type) : null,
        };

    private async Task<(bool IsAllowed, string Outcome)> CallGrpcAsync(string route, string name)
    {
        // One length-delimited field holds the model's name: field 2 in the repository's messages, field 1 in all others.
        var tag = route.Contains("RepositoryModel", StringComparison.Ordinal) ? 0x12 : 0x0A;
        byte[] message = [(byte)tag, (byte)name.Length, .. Encoding.ASCII.GetBytes(name)];
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(silo.Silo.Grpc, route))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)message.Length, .. message]),
        };
        request.Headers.Authorization = new("Bearer", key);
        request.Content.Headers.ContentType = new("application/grpc");
        using var response = await silo.Http.SendAsync(request, Token);

        // A stream reports a denial in its message instead of its status.
        var body = Encoding.ASCII.GetString(await response.Content.ReadAsByteArrayAsync(Token));
        var status = response
            .Headers.Concat(response.TrailingHeaders)
            .Single(header => header.Key == "grpc-status")
            .Value.Single();
        var isDenied = status == "7" || body.Contains("is not allowed", StringComparison.Ordinal);
        return (!isDenied, $"gRPC status {status}");
    }
}
