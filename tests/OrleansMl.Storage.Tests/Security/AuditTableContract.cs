using System.Data.Common;
using OrleansMl.Core.Security;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Security;

/// <summary>Additional contract tests for database-backed audit logs.</summary>
public abstract class AuditTableContract(DatabaseProvider provider, PostgresServer postgres)
    : AuditLogContract(provider, postgres)
{
    private IAuditLog Log => Get<IAuditLog>();

    [Theory]
    [InlineData("UPDATE oml_audit SET actor = 'nobody'")]
    [InlineData("DELETE FROM oml_audit")]
    public async Task The_audit_table_rejects_changes(string sql)
    {
        // Retention must not leave the table unprotected.
        await Log.DeleteAsync(DateTimeOffset.MaxValue, limit: 1, Token);
        await Log.RecordAsync(new AuditEntry("ci", "key.create", "key/x"), Token);

        var rejected = await Assert.ThrowsAnyAsync<DbException>(() =>
            Db.Get<Database>()
                .ExecuteAsync(
                    "tamper",
                    (connection, token) => connection.RunAsync(sql, token),
                    Token
                )
        );

        Assert.Contains("append-only", rejected.Message);
        Assert.Equal("ci", Assert.Single(await Log.ListAsync(new AuditQuery(), Token)).Actor);
    }

    [Fact]
    public async Task Long_strings_are_truncated_and_non_ASCII_characters_are_kept()
    {
        await Log.RecordAsync(
            new AuditEntry("ü'\0", "a", "s", Detail: new string('x', 10_000)),
            Token
        );

        var record = Assert.Single(await Log.ListAsync(new AuditQuery(), Token));

        Assert.Equal("ü'\uFFFD", record.Actor);
        Assert.Equal(4000, record.Detail.Length);
    }
}
