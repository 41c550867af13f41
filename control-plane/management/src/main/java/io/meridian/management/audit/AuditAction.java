// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.audit;

/** The kinds of changes in an owner's audit log. The numbers are stored and shown to clients, and never change. */
public enum AuditAction {
    CREATE_DATABASE(1, "Create Database"),
    UPDATE_DATABASE(2, "Update Database"),
    DELETE_DATABASE(3, "Delete Database"),
    RESET_PASSWORD(4, "Reset Password"),
    MOVE_DATABASE(5, "Move Database"),
    CREATE_TEAM(10, "Create Team"),
    DELETE_TEAM(11, "Delete Team"),
    ADD_MEMBER(12, "Add Team Member"),
    REMOVE_MEMBER(13, "Remove Team Member"),
    INVITE(14, "Invite"),
    REVOKE_INVITATION(15, "Revoke Invitation"),
    CREATE_API_KEY(20, "Create API Key"),
    REVOKE_API_KEY(21, "Revoke API Key"),
    REVOKE_SESSION(22, "Revoke Session"),
    CREATE_ACCOUNT(23, "Create Account"),
    DISABLE_ACCOUNT(24, "Disable Account"),
    ENABLE_ACCOUNT(25, "Enable Account"),
    DELETE_ACCOUNT(26, "Delete Account"),
    CREATE_BACKUP(30, "Create Backup"),
    RESTORE_BACKUP(31, "Restore Backup"),
    DELETE_BACKUP(32, "Delete Backup"),
    RESET_SLOW_LOG(40, "Reset Slow Log"),
    KILL_CLIENT(41, "Kill Client"),
    CREATE_KAFKA_CREDENTIAL(50, "Create Kafka Credential"),
    DELETE_KAFKA_CREDENTIAL(51, "Delete Kafka Credential"),
    CREATE_TOPIC(52, "Create Kafka Topic"),
    UPDATE_TOPIC(53, "Update Kafka Topic"),
    DELETE_TOPIC(54, "Delete Kafka Topic"),
    RESET_OFFSETS(55, "Reset Consumer Offsets"),
    DELETE_CONSUMER_GROUP(56, "Delete Consumer Group");

    private final int number;
    private final String title;

    AuditAction(int number, String title) {
        this.number = number;
        this.title = title;
    }

    public int number() {
        return number;
    }

    public String title() {
        return title;
    }
}
