using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;

namespace OrleansMl.Storage.Tests.Entra;

public sealed class EntraSettingsTests
{
    private const string Database = "'type': 'PostgreSql', 'connectionString': 'Host=db'";
    private const string Container = "'type': 'AzureBlob', 'container': 'lake'";
    private const string Lent = "'entra': { 'credential': 'Silo' }";
    private const string Cluster = "'provider': 'PostgreSql', 'useEntra': true, 'connectionString'";
    private const string Blobs =
        "'database': { 'connectionString': 'Data Source=x' }, 'artifacts': { 'kind': 'AzureBlob', 'azureBlob'";

    [Theory]
    [InlineData($"{Database}, {Lent}", null)]
    [InlineData(
        $"{Database}, 'entra': {{ 'credential': 'ManagedIdentity', 'clientId': 'a' }}",
        null
    )]
    [InlineData($"{Database}, 'entra': {{ 'credential': 'ManagedIdentity' }}", "own identity")]
    [InlineData($"{Database}, 'entra': {{ 'credential': 'WorkloadIdentity' }}", "own identity")]
    [InlineData($"{Database}, 'entra': {{ 'credential': 'Default' }}", "the silo's own identity")]
    [InlineData($"{Database}, 'entra': {{ 'clientId': 'a' }}", "Entra:Credential: expected")]
    [InlineData($"{Database}, {Lent}, 'secret': 'env:A'", "Secret: does not apply")]
    [InlineData($"{Container}, 'endpoint': 'https://account.test'", "AzureBlob requires")]
    [InlineData($"{Container}, {Lent}, 'endpoint': 'http://account.test'", "https address")]
    [InlineData(
        $"{Container}, {Lent}, 'endpoint': 'https://account.test?sig=hidden'",
        "https address"
    )]
    [InlineData($"{Container}, 'secret': 'AccountKey=hidden'", "not the secret itself")]
    public void A_connection_gets_the_silos_identity_only_by_name(
        string settings,
        string? problem
    ) =>
        AssertProblem(
            problem,
            Read<SourceOptions>($"'connections': {{ 'c': {{ {settings} }} }}").Problems()
        );

    [Theory]
    [InlineData(
        $"'database': {{ {Cluster}: 'Host=db;Username=a' }}",
        "Storage:Entra:Credential is not set"
    )]
    [InlineData(
        $"'database': {{ {Cluster}: 'Host=db;Username=a;Password=hidden' }}, 'entra': {{ 'credential': 'WorkloadIdentity' }}",
        "no password"
    )]
    [InlineData(
        $"{Blobs}: {{ 'container': 'a', 'endpoint': 'https://account.test' }} }}",
        "Storage:Entra:Credential is not set"
    )]
    [InlineData($"{Blobs}: {{ 'container': 'a' }} }}", "got neither")]
    [InlineData(
        $"{Blobs}: {{ 'container': 'a', 'connectionString': 'hidden' }} }}",
        "ConnectionString is invalid"
    )]
    public void The_silo_has_no_identity_unless_one_is_chosen(string settings, string problem) =>
        AssertProblem(problem, Read<StorageOptions>(settings).Validate());

    private static T Read<T>(string settings) =>
        JsonSerializer.Deserialize<T>(
            $"{{ {settings.Replace('\'', '"')} }}",
            ContractsJson.Options
        )!;

    private static void AssertProblem(string? expected, IEnumerable<string> problems)
    {
        if (expected is null)
        {
            Assert.Empty(problems);
            return;
        }

        var problem = Assert.Single(problems);
        Assert.Contains(expected, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", problem, StringComparison.Ordinal);
    }
}
