using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class SiloDeviceQuotasTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(13, 2)]
    [InlineData(130, 3)]
    [InlineData(5, 8)]
    [InlineData(100_000, 16)]
    public void Devices_that_all_check_in_at_one_silo_are_all_accepted(int target, int silos)
    {
        var shares = new SiloDeviceQuotas(target);
        for (var silo = 0; silo < silos; silo++)
            Assert.True(shares.Join($"silo-{silo}", silos));
        var reports = 0;
        while (shares.Of("silo-0") < target)
        {
            // The silo fills its quota, rejects the next device and reports that.
            Assert.Contains("silo-0", shares.Report("silo-0", shares.Of("silo-0"), true, silos));
            Assert.True(++reports < 500, $"{shares.Of("silo-0")} of {target}");
        }

        Assert.Empty(shares.Report("silo-0", target, true, silos));
        Assert.Equal((target, target), (shares.Of("silo-0"), shares.Admitted));
    }

    [Fact]
    public void Quotas_never_add_up_to_more_than_the_round_needs()
    {
        var shares = new SiloDeviceQuotas(100);
        var random = new Random(5);
        string[] silos = ["a", "b", "c", "d"];
        for (var i = 0; i < 1_000; i++)
        {
            var silo = silos[random.Next(silos.Length)];
            shares.Join(silo, silos.Length);
            shares.Report(silo, random.Next(shares.Of(silo) + 1), random.Next(2) == 0, 4);
            Assert.InRange(silos.Sum(shares.Of), 0, 100);
        }
        Assert.Equal(100, shares.Admitted);
    }

    [Fact]
    public void A_restarted_directory_continues_from_the_reports_of_the_silos()
    {
        var shares = new SiloDeviceQuotas(100);

        shares.Report("a", 70, false, 2);
        shares.Join("b", 2);

        Assert.Equal(70, shares.Admitted);
        Assert.InRange(shares.Of("a") + shares.Of("b"), 71, 100);
    }

    [Fact]
    public void A_device_that_two_silos_admitted_holds_one_place()
    {
        var shares = new SiloDeviceQuotas(2);
        shares.Join("a", 2);
        shares.Join("b", 2);
        Assert.Empty(shares.Report("a", 1, rejected: false, 2, [7]));

        Assert.Equal(["b"], shares.Report("b", 1, rejected: true, 2, [7]));

        Assert.Equal((1, 3), (shares.Admitted, shares.Of("a") + shares.Of("b")));
    }
}
