using OrleansMl.Learners.Stores;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Learners.Tests.Stores;

public sealed class PostgreSqlKeyStoreTests(PostgresServer postgres)
    : KeyStoreContract(DatabaseProvider.PostgreSql, postgres)
{
    [Fact]
    public async Task A_state_of_less_than_half_a_page_stays_in_its_row()
    {
        var key = (new StoredKey("a", 1, 0, 0), new byte[3_900]);
        await Keys.CommitAsync(await OpenKeysAsync(), new(0, 0), "{}", [key], resets: null, Token);

        var outside = await Get<Database>()
            .ScalarAsync(
                "measure the keys",
                "SELECT pg_relation_size(reltoastrelid) FROM pg_class WHERE oid = 'oml_learner_key'::regclass",
                Token
            );

        Assert.Equal(0L, outside);
    }
}
