using System.Net;
using Microsoft.Data.Sqlite;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>A job on a silo one of whose disks is full for a while.</summary>
public sealed class FullDiskTests
{
    private const int Devices = 3;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_update_is_rejected_on_a_full_disk_and_counts_once_space_is_free()
    {
        await using var disk = await SmallDisk.MountAsync(mebibytes: 8);
        await using var silo = await FederatedSilo.StartAsync(
            "--Storage:Artifacts:Path",
            disk.Path
        );
        var expected = await silo.RunAsync("undisturbed", Devices);
        await silo.SubmitAsync("updates", Devices);
        using var first = await silo.BeginAsync("updates");
        using var second = await silo.BeginAsync("updates");
        using var third = await silo.BeginAsync("updates");
        await SendAsync(first, 1);
        disk.Fill();

        using var rejected = await second.SendAsync(DeviceUpdate.Of(2));

        await AssertRejectedAsync(rejected, HttpStatusCode.InsufficientStorage, disk.Path);
        disk.Clear();
        await SendAsync(second, 2);
        await SendAsync(third, 3);
        Assert.Equal(expected, await silo.EndAsync("updates", Devices));
    }

    // The sum of a mean is stored when the round is sealed; a median's first file is that of the next weights.
    [Theory]
    [InlineData("mean")]
    [InlineData("median")]
    public async Task A_round_that_ends_on_a_full_disk_reports_it_waits_and_loses_no_update(
        string rule
    )
    {
        await using var disk = await SmallDisk.MountAsync(mebibytes: 8);
        await using var silo = await FederatedSilo.StartAsync(
            "--Storage:Artifacts:Path",
            disk.Path,
            // Updates go into the database, which has room.
            "--OrleansMl:Federated:InlineBytes",
            "1000000"
        );
        var expected = await silo.RunAsync("undisturbed", Devices, rule);
        await silo.SubmitAsync("ending", Devices, rule);
        using var first = await silo.BeginAsync("ending");
        disk.Fill();
        await SendAsync(first, 1);
        for (var number = 2; number <= Devices; number++)
        {
            using var device = await silo.BeginAsync("ending");
            await SendAsync(device, number);
        }

        var waiting = await silo.WaitAsync("ending", now => now.Error is not null);

        Assert.Contains(disk.Path, waiting.Error, StringComparison.Ordinal);
        Assert.Equal(Devices, waiting.Accepted);
        disk.Clear();
        Assert.Equal(expected, await silo.EndAsync("ending", Devices));
    }

    [Fact]
    public async Task Updates_that_a_full_database_accepted_count_and_rejected_ones_can_be_sent_again()
    {
        const int Many = 20;
        await using var disk = await SmallDisk.MountAsync(mebibytes: 48);
        var database = Path.Combine(disk.Path, "oml.db");
        await using var silo = await FederatedSilo.StartAsync(
            "--Storage:Database:ConnectionString",
            $"Data Source={database}",
            "--OrleansMl:Federated:InlineBytes",
            "1000000"
        );
        var expected = await silo.RunAsync("undisturbed", Many);
        await silo.SubmitAsync("rows", Many);
        var rejected = new List<(RawDevice Device, int Number)>();
        var devices = new List<RawDevice>();
        try
        {
            for (var number = 1; number <= Many; number++)
                devices.Add(await silo.BeginAsync("rows"));
            for (var number = 1; number <= Many; number++)
            {
                if (number == Many / 2)
                {
                    TruncateLog(database);
                    disk.Fill();
                }
                using var answer = await devices[number - 1].SendAsync(DeviceUpdate.Of(number));
                if (answer.IsSuccessStatusCode)
                    continue;
                await AssertRejectedAsync(answer, HttpStatusCode.ServiceUnavailable, database);
                rejected.Add((devices[number - 1], number));
            }

            Assert.NotEmpty(rejected);
            disk.Clear();
            foreach (var (device, number) in rejected)
                await SendAsync(device, number);
            Assert.Equal(expected, await silo.EndAsync("rows", Many));
        }
        finally
        {
            devices.ForEach(device => device.Dispose());
        }
    }

    /// <summary>SQLite reuses the space of its write-ahead log, which would hide a full disk.</summary>
    private static void TruncateLog(string database)
    {
        using var connection = new SqliteConnection($"Data Source={database};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA busy_timeout = 30000; PRAGMA wal_checkpoint(TRUNCATE)";
        command.ExecuteNonQuery();
    }

    private static async Task SendAsync(RawDevice device, int number)
    {
        using var answer = await device.SendAsync(DeviceUpdate.Of(number));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Token));
    }

    private static async Task AssertRejectedAsync(
        HttpResponseMessage answer,
        HttpStatusCode status,
        string disk
    )
    {
        var text = await answer.Content.ReadAsStringAsync(Token);
        Assert.True(answer.StatusCode == status, $"{answer.StatusCode}: {text}");
        Assert.Contains("full", text, StringComparison.Ordinal);
        Assert.Contains(disk, text, StringComparison.Ordinal);
        Assert.True(answer.Headers.RetryAfter?.Delta > TimeSpan.Zero);
    }
}
