namespace OrleansMl.Cases.Tests.Operations;

public sealed class AddressInUseTests(CasesSilo silo)
{
    [Theory]
    [InlineData("--url")]
    [InlineData("--grpc-url")]
    public async Task The_error_names_the_address_that_is_in_use(string option)
    {
        var rejected = await CasesSilo.OmlAt(
            "http://127.0.0.1:0",
            "up",
            "--detach",
            "--data",
            silo.Scratch($"in-use{option}"),
            option,
            silo.Address.GetLeftPart(UriPartial.Authority)
        );

        Assert.Contains(
            $"{silo.Address.Authority} is in use",
            rejected.Ended(2).Error,
            StringComparison.Ordinal
        );
    }
}
