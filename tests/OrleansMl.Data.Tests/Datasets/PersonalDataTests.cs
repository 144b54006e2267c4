using System.Security.Cryptography;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Erasure;
using OrleansMl.Data.Erasure;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class PersonalDataTests : IDisposable
{
    private const string Customers = """
        email,phone,comment,age
        Ann@Example.com,0171 2345678,"call +49 171 2345678, thanks",31
        bob@example.org,0171 7654321,all fine,45
        ann@example.com,,pay to DE89 3704 0044 0532 0130 00 NOW,31
        """;

    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData("contact", "ann@example.com|bob@mail.example.org|none", "Email")]
    [InlineData("x", "+44 20 7946 0958|(415) 555-0132|415-555-0198", "Phone")]
    [InlineData("MobilePhone", "4155550132|4155550198|2125550111", "Phone")]
    [InlineData("x", "DE89370400440532013000|GB82 WEST 1234 5698 7654 32", "Iban")]
    [InlineData("x", "4111111111111111|5500005555555559|378282246310005", "CardNumber")]
    [InlineData("x", "203.0.113.77|198.51.100.4|2001:db8::8a2e:370:7334", "IpAddress")]
    [InlineData("x", "123-45-6789|AB 12 34 56 C|12345678Z|529.982.247-25", "NationalId")]
    [InlineData("passport_no", "X1234567|C0304050|Z9988776", "NationalId")]
    [InlineData("LastName", "Okafor|Nguyen|Kowalczyk", "Name")]
    [InlineData("name", "Maria Okafor|Brown, Mr. Owen|Xiu Nguyen|John Doe", "Name")]
    [InlineData("x", "12 Elm Street|Hauptstraße 5|7 rue de Rivoli", "Address")]
    [InlineData("home_address", "Calle Mayor 3|Flat 2, The Mews", "Address")]
    [InlineData("date_of_birth", "1980-01-15|1992-11-30", "BirthDate")]
    [InlineData("note", "fine|my card is 4111 1111 1111 1111.|late again", "CardNumber in text")]
    [InlineData("x", "4111111111111111|4111111111111112|4111111111111113", "")]
    [InlineData("x", "DE88370400440532013000|GB81WEST12345698765432", "")]
    [InlineData("x", "1.2.0.14|10.0.19041.1|Chrome/120.0.6.109|logo@2x.png", "")]
    [InlineData("name", "New York|San Jose|Ford Pinto|Victoria Station", "")]
    [InlineData("phone", "yes|no|unknown", "")]
    [InlineData("phone_minutes", "1200345|2200345", "")]
    [InlineData("birth_weight", "3200|2950", "")]
    [InlineData("street", "Pave|Grvl", "")]
    [InlineData("note", "order 2024-000123 of 01/02/2024|+1234567.50 paid|at 10:15:30", "")]
    public async Task An_import_flags_personal_data_and_nothing_that_only_resembles_it(
        string header,
        string values,
        string expected
    )
    {
        var rows = values.Split('|').Select((value, row) => $"{row * 3.5},\"{value}\"");
        var file = _import.File("t.csv", string.Join('\n', rows.Prepend($"amount,{header}")));

        var result = await _import.RunAsync(file);

        var found = result.PersonalData.Select(column =>
            string.Join(',', column.Kinds) + (column.InText ? " in text" : "")
        );
        Assert.Equal(expected, string.Concat(found));
        Assert.Equal(expected != "", result.Reading.Any(note => note.Contains("personal data")));
    }

    [Fact]
    public async Task Protected_values_are_in_no_row_statistic_or_note()
    {
        var result = await _import.RunAsync(
            Request(Customers, new() { PersonalData = PersonalDataAction.Pseudonymize })
        );

        var rows = _import.Rows(result);
        Assert.Matches("^ps_[0-9a-f]{24}$", (string)rows[0][0]!);
        Assert.Equal(rows[0][0], rows[2][0]);
        Assert.NotEqual(rows[0][0], rows[1][0]);
        Assert.Null(rows[2][1]);
        Assert.Equal(
            ["call [phone], thanks", "all fine", "pay to [iban] NOW"],
            rows.Select(row => row[2])
        );
        Assert.DoesNotMatch("(?i)example|2345678|DE89", JsonSerializer.Serialize(result));
    }

    [Fact]
    public async Task Protecting_every_flagged_column_finds_one_value_that_the_sample_misses()
    {
        var notes = Enumerable
            .Range(0, 3_000)
            .Select(row => $"{row},{(row == 2_000 ? "from 203.0.113.77" : "fine")}");
        var table = string.Join('\n', notes.Prepend("order,note"));

        var result = await _import.RunAsync(
            Request(table, new() { PersonalData = PersonalDataAction.Drop })
        );

        Assert.Equal(["order"], result.Schema.Select(column => column.Name));
    }

    [Fact]
    public void A_pseudonym_depends_on_the_key_and_is_not_hashed_twice()
    {
        using var first = new Pseudonymizer("first"u8.ToArray());
        using var second = new Pseudonymizer("second"u8.ToArray());

        var pseudonym = first.Replace("4711");

        Assert.NotEqual(pseudonym, second.Replace("4711"));
        Assert.Equal(pseudonym, first.Replace(pseudonym));
    }

    [Theory]
    [InlineData(PersonalDataAction.Keep, PersonalDataAction.Pseudonymize, "original")]
    [InlineData(PersonalDataAction.Pseudonymize, PersonalDataAction.Keep, "pseudonymized")]
    public async Task An_append_cannot_mix_original_values_with_pseudonyms(
        PersonalDataAction first,
        PersonalDataAction second,
        string stored
    )
    {
        var result = await _import.RunAsync(Request(Customers, ForEmail(first)));
        var parent = Import.Commit(result) with { PersonalData = result.PersonalData };

        var error = await _import.RefusalAsync(
            Request(Customers, ForEmail(second)) with
            {
                AppendTo = parent,
            }
        );

        Assert.Contains($"the existing rows of d@1 have {stored} values", error);
    }

    [Fact]
    public async Task Rows_that_bypass_the_import_cannot_join_a_protected_column()
    {
        var options = ForEmail(PersonalDataAction.Pseudonymize);
        var result = await _import.RunAsync(Request(Customers, options));
        var original = Import.Commit(result);
        var events = new DatasetCommit
        {
            CommandId = "events",
            AppendTo = 1,
            Schema = result.Schema,
            NewShards = result.Shards,
            Splits = result.Splits,
            Statistics = result.Statistics,
        };

        Assert.Throws<InvalidInputException>(() =>
            PersonalDataChecks.CheckCommit("d", events, options.PersonalColumns)
        );
        Assert.Throws<ConflictException>(() =>
            PersonalDataChecks.CheckCombination([
                original with
                {
                    PersonalData = result.PersonalData,
                },
                original,
            ])
        );
    }

    [Fact]
    public async Task A_misspelled_column_is_an_error_and_not_a_silent_leak()
    {
        var table = Customers.Replace("email", "Email", StringComparison.Ordinal);

        var error = await _import.RefusalAsync(Request(table, ForEmail(PersonalDataAction.Drop)));

        Assert.StartsWith("Cannot drop column 'email', which was not found.", error);
    }

    [Theory]
    [InlineData(",", "68213.0|68213|68,213|6.8213e4|+68213", "0|0|0|0|0")]
    [InlineData(",", "7|007|7.5|12e3|12000|+447700900123|447700900123", "0|1|2|3|4|5|6")]
    [InlineData(";", "68.000|68|68000|1.234.567|1234567,0", "0|1|0|3|3")]
    public async Task The_spellings_of_an_integer_share_a_pseudonym(
        string separator,
        string ids,
        string firstWithSamePseudonym
    )
    {
        var lines = ids.Split('|').Select(id => $"\"{id}\"{separator}a");
        var table = string.Join('\n', lines.Prepend($"email{separator}note"));

        var result = await _import.RunAsync(
            Request(table, ForEmail(PersonalDataAction.Pseudonymize))
        );

        var pseudonyms = _import.Rows(result).Select(row => row[0]).ToList();
        Assert.Equal(
            firstWithSamePseudonym,
            string.Join('|', pseudonyms.Select(each => pseudonyms.IndexOf(each)))
        );
    }

    [Fact]
    public async Task A_dataset_of_an_earlier_release_keeps_its_pseudonyms_with_a_warning()
    {
        var request = Request("email,age\n68213.0,31", ForEmail(PersonalDataAction.Pseudonymize));

        var result = await _import.RunAsync(
            request with
            {
                PersonalData = request.PersonalData with { HashesAsWritten = true },
            }
        );

        var hash = HMACSHA256.HashData("secret"u8, "68213.0"u8);
        Assert.Equal($"ps_{Convert.ToHexStringLower(hash, 0, 12)}", _import.Rows(result)[0][0]);
        Assert.False(result.PersonalData[0].IsNormalized);
        Assert.Contains(result.Reading, note =>
            note.StartsWith("warning: 'email' has 1 value", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(ColumnKind.Integer, "+447700900123", "+447700900124")]
    [InlineData(ColumnKind.Integer, "02345", "23450")]
    [InlineData(ColumnKind.Integer, "1.234.567", "1.234.568")]
    [InlineData(ColumnKind.Integer, "9007199254740993", "9007199254740992")]
    [InlineData(ColumnKind.Number, "9007199254740993001", "9007199254750993001")]
    [InlineData(ColumnKind.Number, "12,50", "1250")]
    [InlineData(ColumnKind.Date, "15.01.1980", "16.01.1980")]
    public async Task An_erased_value_matches_the_number_or_date_that_its_import_stores(
        ColumnKind kind,
        string value,
        string neighbor
    )
    {
        var request = Request($"id;note\n{value};erased\n{neighbor};kept", new());

        var result = await _import.RunAsync(
            request with
            {
                ColumnKinds = new Dictionary<string, ColumnKind> { ["id"] = kind },
                CreateFilter = schema => new RowEraser(Erase(value), schema),
            }
        );

        Assert.Equal("kept", Assert.Single(_import.Rows(result))[1]);
    }

    [Theory]
    [InlineData("68.000", "68000", "68")]
    [InlineData("03/04/2025", "2025-04-03", "2025-03-04")]
    public void An_ambiguous_value_is_erased_only_with_its_meaning(
        string value,
        string meant,
        string other
    )
    {
        Assert.Throws<InvalidInputException>(() => Erase(value));

        var values = Erase(value, meant);

        Assert.True(values.Identifies(value, "id", []));
        foreach (var kind in new[] { ColumnKind.Integer, ColumnKind.Number, ColumnKind.Date })
            Assert.False(values.Identifies(other, "id", [], kind));
    }

    private static ErasedValues Erase(params string[] values) =>
        new([
            new()
            {
                Id = "test",
                Columns = ["id"],
                Key = new string('0', 64),
                Hashes =
                [
                    .. ErasureSubject
                        .Of(new() { Values = values }, new CellParser())
                        .SelectMany(subject => subject.Hash(new(new byte[32]))),
                ],
            },
        ]);

    private static DatasetImportOptions ForEmail(PersonalDataAction action) =>
        new() { PersonalColumns = PersonalDataPlan.Add(null, "email", action) };

    private DatasetImportRequest Request(string table, DatasetImportOptions options) =>
        new()
        {
            Name = "d",
            Files = [_import.File("customers.csv", table)],
            PersonalData = PersonalDataPlan.Of(options, remembered: null) with
            {
                Key = "secret"u8.ToArray(),
            },
        };
}
